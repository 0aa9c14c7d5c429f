# A new cluster is filled from a backup in S3. This is a part of the drill life-restore.
# Environment: production
covered_by life-restore || . services/tests/e2e/drills/life-restore.sh
