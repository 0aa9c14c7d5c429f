# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# Without Argo CD, the folder is applied on the server with force every 20 s, as Flux does it. A release completes.
in_production || return 0
stage_begin
ka delete "applications.argoproj.io/$namespace" > /dev/null
next_version
retag ashlar/store "$built_version" "$new"
set_version store "$new"
push "Store $new"
k kustomize "$(overlay_file .)" > "$work/rendered"
began=$SECONDS due=0
until on_version "$(store_names | sed 's/store-//')" "$new" > /dev/null && rollout_is ^complete > /dev/null; do
  [ $((SECONDS - began)) -lt 600 ] || die "the release does not complete: $(rollout_is .)"
  if [ $SECONDS -ge $due ]; then
    k apply --server-side --force-conflicts --field-manager=kustomize-controller -f "$work/rendered" > /dev/null
    due=$((SECONDS + 20))
  fi
  sleep 1
done
seen "complete after $((SECONDS - began)) s"
apply_bootstrap
becomes_healthy
writers_clean
