# shellcheck shell=bash disable=SC2154 # sourced by ../run
# `make release AUTO=1` of a good version reaches partition 0 without a person, by commits that have the figures, and
# no request fails. A colleague's unrelated push, which Argo CD syncs while the command waits, does not disturb it.
client_up
old=$(current_version store)
next_version
retag ashlar/store "$old" "$new"
base=$(head_commit)
load_start auto
look_for "store-2 alone gets the new version; it does as well as the others, so commits lower the partition to 0."
began=$(now_ms)
PATH=$repository/services/tests/e2e/lib/colleague:$PATH COLLEAGUE=$work/colleague-$new AUTO=1 SOAK=${SOAK:-15} rollout release "$new"
git -C "$(deployed)" fetch -q origin main
[ "$(git -C "$(deployed)" log --format=%an HEAD..FETCH_HEAD)" = colleague ] || die "the colleague has not pushed"
git -C "$(deployed)" merge -q --ff-only FETCH_HEAD
all_stores_run "$new"
grep -q 'partition: 0' "$(rollout_file store)" || die "the release has not reached partition 0"
verdicts=$(git -C "$(deployed)" log --reverse --format=%b "$base..origin/main" | grep '^Partition ' | tr '\n' ' ')
[[ $verdicts == 'Partition 2: '*'Partition 1: '*'Partition 0: '* ]] || die "not every step has a verdict: $verdicts"
seen "at partition 0 $(ms_since "$began") after the command. $verdicts"
load_clean auto
