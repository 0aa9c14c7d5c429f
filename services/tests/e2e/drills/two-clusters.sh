# One repository, two clusters: `make cluster NAME=staging` and a push bring up a second one beside the first, with Applications and a namespace of
# its own. A release there changes nothing here.
client_up
put "$(service_url)" drill/clusters first
pods=$(pods_and_restarts)
cp -r bin "$(deployed)/"
(cd "$(deployed)" && bin/cluster staging > /dev/null)
push "A cluster for staging"
began=$(now_ms)
k apply --server-side -k "$(deployed)/clusters/staging/bootstrap" > /dev/null
for service in coordinator store; do
  eventually 120 "the application staging-$service is there" ka get applications.argoproj.io "staging-$service" -o name
  wait_app "staging-$service" 600
done
seen "the second cluster is Synced and Healthy $(ms_since "$began") after its bootstrap"
eventually 60 "a write in the second cluster" put "http://store.ashlar-staging.svc.cluster.local:8080" drill/clusters second
reads "$(service_url)" drill/clusters first
old=$(current_version store)
retag ashlar/store "$old" "$old-staging"
CLUSTER=staging rollout release "$old-staging" | tail -1
[ "$(k -n ashlar-staging get pod store-2 -o 'jsonpath={.spec.containers[0].image}' | sed 's/.*://')" = "$old-staging" ] || die "the release has not reached staging"
wait_services
[ "$(pods_and_restarts)" = "$pods" ] || die "the release in staging restarted pods of the first cluster"
seen "a release in staging left the first cluster alone"
ka delete applications.argoproj.io ashlar-staging staging-store staging-coordinator > /dev/null
ka delete appprojects.argoproj.io ashlar-staging ashlar-staging-root > /dev/null
k delete namespace ashlar-staging --wait=false > /dev/null
