# `make recover` returns a lost cluster to a time. This is a part of the drill life-time.
# Environment: production
covered_by life-time || . services/tests/e2e/drills/life-time.sh
