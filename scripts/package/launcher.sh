#!/bin/sh
# Starts the tool of this name with the Node of this folder. The other names in bin/ are links to
# this file, and there may be links from elsewhere.
case $0 in */*) file=$0 ;; *) file=./$0 ;; esac
while [ -L "$file" ]; do
  target=$(readlink "$file")
  [ "$target" = jackdaw ] && break
  case $target in /*) file=$target ;; *) file=${file%/*}/$target ;; esac
done
called=${file##*/}
# Node takes `..` for the folder before, also after a link to a folder.
lib=$(CDPATH='' cd -P "${file%/*}/../lib" && pwd)

hasSystem=
[ -e SYSTEM_FILE ] && hasSystem=1
# Alpine's libc6-compat used to link glibc's loader to musl's, which can't run this Node.
for loader in /lib/ld-musl-*; do
  [ "$loader" -ef SYSTEM_FILE ] && hasSystem=
done

if [ -z "$hasSystem" ]; then
  system=$(uname -sm)
  way='Use the archive for this machine, or install Node 20.19 or newer and the npm package.'
  case $system in
    MINGW* | MSYS* | CYGWIN*) way='Use the zip for win-x64.' ;;
    Linux*)
      if [ -n "$(ls /lib/ld-musl-* 2> /dev/null)" ]; then
        system="$system with musl"
        way='Install Node 20.19 or newer (apk add nodejs npm) and the npm package.'
      fi
      ;;
  esac
  echo "jackdaw: this archive is for PLATFORM, and this machine is $system. $way" >&2
  exit 1
fi

tool=${called#kafka-}
tool=${tool%.sh}
if [ "$tool" = jackdaw ] || ! [ -e "$lib/dist/$tool.cjs" ]; then
  exec "$lib/node" "$lib/dist/jackdaw.cjs" "$@"
fi
JACKDAW_COMMAND=$called exec "$lib/node" "$lib/dist/$tool.cjs" "$@"
