# shellcheck shell=bash disable=SC2154 # sourced by ../run
# `make release AUTO=1` of a good version reaches partition 0 without a person, by commits that have the figures, and
# no request fails.
client_up
old=$(current_version store) new=$built_version-good
retag ashlar/store "$old" "$new"
base=$(head_commit)
load_start auto
look_for "store-2 alone gets the new version; it does as well as the others, so commits lower the partition to 0."
began=$(now_ms)
AUTO=1 SOAK=${SOAK:-15} rollout release "$new"
all_stores_run "$new"
grep -q 'partition: 0' "$(rollout_file store)" || die "the release has not reached partition 0"
verdicts=$(git -C "$(deployed)" log --reverse --format=%b "$base..origin/main" | grep '^Partition ' | tr '\n' ' ')
[[ $verdicts == 'Partition 2: '*'Partition 1: '*'Partition 0: '* ]] || die "not every step has a verdict: $verdicts"
seen "at partition 0 $(ms_since "$began") after the command. $verdicts"
load_clean auto
