# shellcheck shell=bash disable=SC2154 # sourced by ../demo
# With PICTURES=FOLDER, saves the terminal (demo.svg) and the dashboard (dashboard.png) while act 2 pauses at partition 1.

screenshots_take() {
  mkdir -p "$PICTURES"
  eventually 120 "the view shows the pause" view_shows 'paused at partition 1'
  sleep 12 # rates and latencies are of the last 10 s
  {
    git -C "$(deployed)" log -1 --color=always --format='$ git log -1%n%C(yellow)%h %s%Creset%n%w(0,4,4)%+b' | grep -v 'Rollout: ' | sed 's/ *$//' | cat -s
    echo '$ ashlar status --watch'
    # The command uses colours only on a terminal.
    TERM=xterm NO_COLOR='' script -qec "${ASHLAR:-bin/ashlar} -e $(view_url) status --watch --frames 1" /dev/null < /dev/null
  } | terminal_svg > "$work/demo.svg"
  timeout 120 "${CHROMIUM:-chromium}" --headless=new --no-sandbox --disable-gpu --disable-dev-shm-usage --hide-scrollbars \
    --disable-background-networking --no-proxy-server --host-resolver-rules='MAP * ~NOTFOUND , EXCLUDE 127.0.0.1' \
    --user-data-dir="$work/browser" --window-size=1200,935 --virtual-time-budget=1500 \
    --screenshot="$work/dashboard.png" "$(view_url)/#/live" > "$work/browser.log" 2>&1 || die "Chromium has failed: $(tail -3 "$work/browser.log")"
  cp "$work/demo.svg" "$work/dashboard.png" "$PICTURES"
  say "saved demo.svg and dashboard.png in $PICTURES"
}

view_shows() { [[ $(cluster_view) == *"$1"* ]]; }

# Draws text with ANSI colours. Each run of words gets its position and width, so columns line up in any font.
terminal_svg() {
  tr -d '\r\0' | LC_ALL=C awk '
    function columns(text) { gsub(/[\200-\277]/, "", text); return length(text) }
    function escaped(text) { gsub(/&/, "\\&amp;", text); gsub(/</, "\\&lt;", text); gsub(/>/, "\\&gt;", text); return text }
    BEGIN { split("#f87171 #4ade80 #facc15 #60a5fa #e879f9 #22d3ee", palette, " "); CELL = 7.8; ROW = 17 }
    {
      column = 0
      for (rest = $0; rest != ""; rest = substr(rest, taken + 1)) {
        if (match(rest, /^\033[[][0-9;?]*[a-zA-Z]/)) {
          taken = RLENGTH
          color = palette[substr(rest, 3, taken - 3) - 30]
        } else if (match(rest, /^[^ \033]+( [^ \033]+)*/)) {
          taken = RLENGTH
          words = substr(rest, 1, taken)
          body = body sprintf("<text x=\"%.1f\" y=\"%d\" fill=\"%s\" textLength=\"%.1f\">%s</text>\n",
            12 + CELL * column, 5 + ROW * NR, (color == "" ? "#d1d5db" : color), CELL * columns(words), escaped(words))
          column += columns(words)
          if (column > widest) widest = column
        } else {
          taken = 1
          column++
        }
      }
    }
    END {
      printf "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\"", 24 + CELL * widest, 20 + ROW * NR
      print " font-family=\"ui-monospace,Menlo,Consolas,DejaVu Sans Mono,monospace\" font-size=\"13\">"
      print "<rect width=\"100%\" height=\"100%\" rx=\"6\" fill=\"#111827\"/>\n" body "</svg>"
    }'
}
