# shellcheck shell=bash
# The build cache, which all checkouts of a user share: native executables, earlier releases, tools, and the record of
# .ci/long. Deleting it only costs time. Sourced by scripts that run with `set -e` in the root of the checkout.

cache=${ASHLAR_CACHE:-${XDG_CACHE_HOME:-${HOME:-$PWD/target}/.cache}/ashlar-build}
[[ $cache == /* ]] || cache=$PWD/$cache
cache_entries_max=10 # of each name

sha256=(sha256sum)
command -v sha256sum > /dev/null || sha256=(shasum -a 256)
digest() { "${sha256[@]}" | cut -c 1-20; }

is_cached() { [ -f "$cache/$1/$(digest <<< "$2")/.complete" ]; } # NAME KEY

# cached NAME KEY COMMAND...: sets `entry` to the folder of this name and key. On a miss, the command fills $entry first.
# It does so in place, because tools and AOT caches remember their path. Do not call this function in a condition or
# in $(...), where the shell ignores a failure inside the command.
cached() {
  if ! mkdir -p "$cache/$1" 2> /dev/null || [ ! -w "$cache/$1" ]; then
    echo "The build cache $cache is not writable, so target/cache is used. ASHLAR_CACHE names another folder." >&2
    cache=$PWD/target/cache
    mkdir -p "$cache/$1"
  fi
  entry=$cache/$1/$(digest <<< "$2")
  # A hit does not wait for the build of another entry.
  if [ -f "$entry/.complete" ]; then touch -c "$entry"; return; fi
  (
    if command -v flock > /dev/null && ! flock -n 9; then
      echo "Waiting for another build of $1"
      flock 9
    fi
    if [ ! -f "$entry/.complete" ]; then
      rm -rf "$entry"
      mkdir "$entry"
      ("${@:3}") 9>&-
      echo "$2" > "$entry/.complete"
    fi
    touch "$entry"
    # shellcheck disable=SC2012 # the names are digests
    ls -t "$cache/$1" | tail -n +$((cache_entries_max + 1)) | while read -r old; do
      rm -rf "$cache/$1/$old/.complete" "${cache:?}/$1/$old"
    done
  ) 9> "$cache/$1/.lock" >&2
}
