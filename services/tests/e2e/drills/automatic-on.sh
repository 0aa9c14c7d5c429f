# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# `make switch TO=automatic` in a running cluster. In an environment, the coordinators restart with their new rights.
prepare_automatic
[ -z "$(git -C "$(deployed)" status --porcelain)" ] || push "Shorten the soak"
ENVIRONMENT='' rollout switch automatic
[[ ! $ENVIRONMENT =~ ^(rolling|partitioned)$ ]] || ENVIRONMENT=automatic
rollout_ends ^complete
