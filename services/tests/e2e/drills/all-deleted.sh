# Every pod of both services is deleted by one command. Each goes on serving until the others can spare it: no request fails.
client_up
load_start all
uids=$(kn get pods -l 'app.kubernetes.io/name in (store, coordinator)' -o 'jsonpath={range .items[*]}{.metadata.name}={.metadata.uid} {end}')
began=$(now_ms)
kn delete pods -l 'app.kubernetes.io/name in (store, coordinator)' --wait=false > /dev/null
for pair in $uids; do eventually 400 "${pair%%=*} is another pod and ready" pod_replaced "${pair%%=*}" "${pair#*=}"; done
seen "$(wc -w <<< "$uids") pods replaced $(ms_since "$began") after the command, one after the other"
load_clean all
wait_services
