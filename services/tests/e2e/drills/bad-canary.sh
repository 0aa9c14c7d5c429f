# An image that does not exist is pushed: one store is down, the others serve, and a revert fixes it. This is a part of
# the drill bad-pushes.
. services/tests/e2e/drills/bad-pushes.sh
