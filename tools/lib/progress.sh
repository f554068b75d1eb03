# shellcheck shell=bash
# Shows how far a build has come. Source this file.

# show_build_progress SECONDS reads Ninja's output from standard input. On a terminal it overwrites one line with the
# number of finished steps. Otherwise it prints a plain line at most every SECONDS.
show_build_progress() {
  local interval=$1 started=$SECONDS shown=$SECONDS line steps='' text
  while true; do
    if IFS= read -r -t 1 line; then
      # Ninja counts the steps of its check for a changed configuration separately.
      [[ $line =~ ^\[([0-9]+)/([0-9]+)\]\ (.*) && ${BASH_REMATCH[3]} != Re-* ]] || continue
      steps="${BASH_REMATCH[1]} of ${BASH_REMATCH[2]} steps"
    elif (($? <= 128)); then
      break # A higher status is a timeout. One step can take minutes, and the clock goes on meanwhile.
    fi
    [ -n "$steps" ] || continue
    text="   $steps after $((SECONDS - started)) s"
    if [ -t 1 ]; then
      printf '\r%s\033[K' "$text"
    elif ((SECONDS - shown >= interval)); then
      echo "$text"
      shown=$SECONDS
    fi
  done
  if [ -t 1 ]; then printf '\r\033[K'; fi
}
