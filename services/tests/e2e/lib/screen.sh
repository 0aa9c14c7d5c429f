# shellcheck shell=bash disable=SC2154 # sourced by ../demo
# The demo's screen. On a terminal the newest frame of `ashlar status --watch` stays below the scrolling text. Any other
# output gets the row of a process whenever its version or state changes.
# Descriptor 8 leads to the screen, and 7 is the standard output of before, 6 its standard error.

presenter='' viewer='' forwarder=''
FRAME=$'\001' END=$'\002' # the first character of a line of the view, and the last line of all

screen_up() {
  [ ! -t 1 ] || [ "${TERM:-dumb}" = dumb ] || export DEMO_TERMINAL=1
  mkfifo "$work/screen"
  present < "$work/screen" &
  presenter=$!
  exec 6>&2 7>&1 8> "$work/screen" >&8 2>&8
}

view_up() {
  forward_coordinator &
  forwarder=$!
  eventually 120 "a port of the coordinators is forwarded" forwarded_port
  say "the dashboard: $(view_url)/#/live, with the token $admin_token"
  [ "${service_scheme:-}" != https ] || local -x ASHLAR_CA_FILE=$work/tls/ca.crt
  ASHLAR_TOKEN=$admin_token "${ASHLAR:-bin/ashlar}" -e "$(view_url)" status --watch > >(
    while IFS= read -r line; do echo "$FRAME$line"; done
  ) &
  viewer=$!
}

view_url() { echo "${service_scheme:-http}://127.0.0.1:$(forwarded_port)"; }
view_runs() { kill -0 "$viewer" 2> /dev/null; }

screen_down() {
  local pid
  for pid in $viewer $forwarder; do kill "$pid" 2> /dev/null || true; done
  if [ -n "$presenter" ]; then
    exec >&7 2>&6
    (printf '\n%s\n' "$END" >&8) || true
    wait "$presenter" || true
  fi
  presenter='' viewer='' forwarder=''
}

forwarded_port() { grep -s -m 1 '^Forwarding from' "$work/forward" | grep -o ':[0-9]*' | tr -d :; }

# kubectl forwards to one pod, and ends with it. The next one takes the same local port.
forward_coordinator() {
  trap 'kill $! 2> /dev/null; exit' TERM
  while :; do
    $KUBECTL -n "$namespace" port-forward --address 127.0.0.1 service/coordinator "$(forwarded_port):8080" >> "$work/forward" 2> /dev/null &
    wait $! || true
    sleep 2
  done
}

present() {
  local line frame=() next=() drawn=0 height=10 printed=''
  trap '' INT
  [ -z "${DEMO_TERMINAL:-}" ] || height=$(($(stty size < /dev/tty | cut -d ' ' -f 1) - 18)) # the rest is for a diff
  [ $height -ge 10 ] || height=10
  while IFS= read -r line && [ "$line" != "$END" ]; do
    case $line in
      "$FRAME---") print_changes; frame=(${next[@]+"${next[@]}"}) next=(); erase; draw ;;
      "$FRAME"*) next+=("${line#"$FRAME"}") ;;
      *) erase; printf '%s\n' "$line"; draw ;;
    esac
  done
  erase
}

erase() {
  [ "$drawn" = 0 ] || printf '\033[%dA\033[J' "$drawn"
  drawn=0
}

# Without line wrap, so that each line takes one row.
draw() {
  if [ -z "${DEMO_TERMINAL:-}" ] || [ ${#frame[@]} = 0 ]; then return; fi
  printf '\033[?7l\n\033[7m ashlar status --watch \033[m\n'
  printf '%s\n' "${frame[@]:0:height}"
  printf '\033[?7h'
  drawn=$((2 + (${#frame[@]} < height ? ${#frame[@]} : height)))
}

print_changes() {
  local row rows='' process='^((store|coordinator)-[0-9]+)  +([^ ]+) +([a-z]+( [a-z]+)*)'
  [ -z "${DEMO_TERMINAL:-}" ] || return 0
  for row in "${next[@]}"; do
    [[ $row =~ $process ]] || continue
    printf -v row '%-14s %-20s %s' "${BASH_REMATCH[1]}" "${BASH_REMATCH[3]}" "${BASH_REMATCH[4]}"
    [[ $printed == *"<$row>"* ]] || echo "      | $row"
    rows+="<$row>"
  done
  printed=${rows:-$printed}
}
