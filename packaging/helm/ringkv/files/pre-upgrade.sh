#!/bin/sh
# Waits until a pod may be restarted, and removes the members whose pods will be deleted. It can be repeated.
# STATEFUL_SET is the name of the pods without their ordinal, and NODES is their future number.
set -efu

admin() {
  kvctl --ca /etc/ringkv/secret/ca.crt --token-file /etc/ringkv/secret/admin.token "$@"
}

is_surplus() {
  ordinal=${1#"$STATEFUL_SET"-}
  case $ordinal in "$1" | '' | *[!0-9]*) return 1 ;; esac
  [ "$ordinal" -ge "$NODES" ]
}

# Sets `epoch` to that of the draft. Fails if the draft has a step that this script would not have added.
check_draft() {
  plan=$(admin plan show --json)
  epoch=${plan#*\"from_epoch\":}
  epoch=${epoch%%[!0-9]*}
  case $plan in *'"stage":"planned"'*) ;; *) return ;; esac
  steps=${plan#*\"steps\":[}
  steps=${steps%%]*},
  while [ -n "$steps" ]; do
    step=${steps%%,*}
    steps=${steps#*,}
    leaver=${step#\"leave }
    if ! is_surplus "${leaver%\"}"; then
      echo "A drafted plan has the step $step. Run kvctl plan commit or kvctl plan cancel, and upgrade again." >&2
      exit 1
    fi
  done
}

check_draft
# This ends before Helm's default timeout, so that Helm can show the reason.
admin wait converged --timeout 4m

ring=$(admin ring)
leavers=$(echo "$ring" | while read -r member _; do
  if is_surplus "$member"; then echo "$member"; fi
done)
[ -n "$leavers" ] || exit 0

for member in $leavers; do admin plan leave "$member"; done
check_draft
admin plan commit "$epoch"
admin wait joined --timeout 7d
admin wait converged --timeout 1h
