# shellcheck shell=bash disable=SC2154,SC2034
# For demos that compare two measurements on clusters of their own. To be sourced in the root of the checkout, after claims.sh and
# measure.sh. It needs `bin` and `scratch`.

unset RINGKV_NODE RINGKV_CREDENTIALS RINGKV_TOKEN RINGKV_TOKEN_FILE RINGKV_CA REDISCLI_AUTH
export no_proxy=127.0.0.1

# three_nodes FOLDER BASE-PORT FLAG…: starts a cluster, and shows the tool's output only if that fails.
three_nodes() {
  tools/cluster up --dir "$1" --nodes 3 --base-port "$2" "${@:3}" 2>"$scratch/said" || { cat "$scratch/said" >&2; return 1; }
}

# measure FIGURE FLAG…: prints one figure of a run of kvbench on keys that are there already. It fails if a request did.
# The whole report is left in $scratch/report.
measure() {
  local line name
  line=$("$bin/kvbench" --json --no-load "${@:2}") || return 1
  echo "$line" >"$scratch/report"
  for name in errors unknown misses; do same 0 "$(figure $name <<<"$line")" >&2 || return 1; done
  figure "$1" <<<"$line"
}

# compare ROUNDS BASE MEASURED [ARGUMENT…]: calls the functions BASE and MEASURED in turn with the arguments. Each prints a figure.
# It sets `ratio`, `measured` and `base` to those of the round with the median ratio, and `ratios` to the ratios of all rounds.
# One more word behind a figure ends up in `measured_note` or `base_note`. A failed measurement is a failed claim.
compare() {
  local round
  : >"$scratch/rounds"
  for ((round = 0; round < $1; ++round)); do
    if ! { "$2" "${@:4}" >"$scratch/base" && "$3" "${@:4}" >"$scratch/measured"; }; then
      claim "nothing fails while $3${4:+ $4} is compared with $2" false
      return 1
    fi
    read -r base base_note <"$scratch/base"
    read -r measured measured_note <"$scratch/measured"
    awk '{ printf "%.2f %d %d %s %s\n", $1 / $2, $1, $2, $3, $4 }' <<<"$measured $base $measured_note $base_note" >>"$scratch/rounds"
  done
  read -r ratio measured base measured_note base_note < <(sort -g "$scratch/rounds" | sed -n "$((($1 + 1) / 2))p")
  ratios=$(cut -d' ' -f1 "$scratch/rounds" | xargs)
}

# ratio_is OPERATOR BOUND: for example `ratio_is '>=' 0.8`.
ratio_is() { awk -v ratio="$ratio" "BEGIN { exit !(ratio $1 $2) }"; }

# at_most BOUND UNIT TEXT: shows the last comparison as a target.
at_most() { target "$3: $ratio, and at most $1 is wanted ($measured against $base $2; the median of $ratios)" ratio_is '<=' "$1"; }
