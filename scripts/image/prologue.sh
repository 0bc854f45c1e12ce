# In the image, every command begins with this.

# The first process inherits orphans, such as those of health checks, and Node.js doesn't reap them.
[ $$ != 1 ] || exec /usr/bin/tini -- "$0" "$@"

# The image's home belongs to appuser, and may be read-only. Any other user gets one in /tmp, unless
# the first has a cluster or would hold the data. Commands run by root find it by its cluster.
hasCluster() {
  set -- "$1"/broker-*.properties
  [ -e "$1" ]
}
if [ "${JACKDAW_HOME-}" = /var/lib/jackdaw ] && [ -n "${KAFKA_LOG_DIRS-${JACKDAW_IMAGE_LOG_DIR-}}" ] && ! hasCluster "$JACKDAW_HOME"; then
  # BusyBox's "test -w" only looks at the permissions.
  if hasCluster /tmp/jackdaw-home || ! touch -c "$JACKDAW_HOME" 2> /dev/null; then
    export JACKDAW_HOME=/tmp/jackdaw-home
  fi
fi
