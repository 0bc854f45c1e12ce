#!/usr/bin/env bash
# Lints and builds the jars, installs them into an empty local repository, and runs the library's
# tests and the Spring Boot example against them, without Node.js on the PATH.
# "check.sh all" runs all tests on Spring Boot 3 with JUnit 5 too, not only those of @EmbeddedKafka,
# and adds the Gradle example, which requires gradle. "check.sh ci" leaves out Spring Boot 3 and the
# tests that are tagged slow.
set -euo pipefail
cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

cheapJvm='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
export MAVEN_OPTS="${MAVEN_OPTS:-} $cheapJvm"
repository=-Dmaven.repo.local=$work/repository
maven() { mvn --batch-mode --no-transfer-progress "$repository" "$@"; }

maven --quiet -Plint install
echo "installed the jars after $SECONDS s"

# Node.js may share its directory with everything else, so link all the other programs.
mkdir "$work/bin"
IFS=: read -ra directories <<< "$PATH"
for directory in "${directories[@]}"; do
  # This fails for the names that an earlier directory already has.
  [[ $directory == /* ]] && { ln -s "$directory"/* "$work/bin" 2> /dev/null || true; }
done
rm -f "$work/bin/node"
export PATH=$work/bin XDG_CACHE_HOME="$work/a cache"
unset JACKDAW_EXISTING_CLUSTER

# The examples have to build outside the repository.
mkdir "$work/my projects"
cp -R ../examples/spring-boot ../examples/junit "$work/my projects"
rm -rf "$work/my projects"/*/{target,build,.gradle}

maven -f "$work/my projects/spring-boot" -DargLine="$cheapJvm" test
case ${1:-} in
  ci)
    maven -f tests -DexcludedGroups=slow test
    echo 'SKIPPED: some tests of the Java library (tagged slow)'
    echo 'SKIPPED: the Java library on Spring Boot 3 (not in the sample)'
    ;;
  all)
    maven -f tests test
    maven -f tests -Pboot3 test
    gradle --no-daemon --console=plain "$repository" -p "$work/my projects/junit" test
    ;;
  *)
    maven -f tests test
    maven -f tests -Pboot3 -Dtest=ZooKeeperBrokerTest test
    ;;
esac
echo "the Java checks took $SECONDS s"
