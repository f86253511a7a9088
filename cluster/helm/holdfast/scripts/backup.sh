# Saves a backup as /backup/NAME-TIME-rREVISION.db or .db.age, and then deletes the oldest ones beyond CHART_KEEP.

. "${0%/*}/common.sh"

cd /backup
# A directory for each release, which also receives the temporary file of an interrupted download.
partial=.$CHART_NAME.partial
rm -rf "$partial"
mkdir "$partial"

# A member without a quorum would send a backup, too, but of old data.
until find_endpoint; do pause "no member is ready"; done
holdfast snapshot save "$partial/backup.db" --endpoints "$endpoint" --timeout "${CHART_TIMEOUT_SECONDS}s" \
    ${CHART_RECIPIENTS:+--recipient "$CHART_RECIPIENTS"}
# Without recipients of the chart, those of the member count.
if [ "$(head -c 18 "$partial/backup.db" | tr -d '\0')" = age-encryption.org ]; then suffix=.age; else suffix=; fi
# An encrypted backup cannot be read here. The command has verified it, and its member's revision is at least as high.
if [ -n "$suffix" ]; then set -- client endpoint status; else set -- holdfast snapshot status "$partial/backup.db"; fi
revision=$("$@" --write-out json | sed -n 's/.*"revision":\([0-9][0-9]*\).*/\1/p')
if [ -z "$revision" ]; then fail "cannot verify the backup; no older backup was deleted"; fi
saved=$CHART_NAME-$(date -u +%Y%m%dT%H%M%SZ)-r$revision.db$suffix
mv "$partial/backup.db" "$saved"
rmdir "$partial"
sync .
log "saved $saved"

if [ "$CHART_KEEP" -eq 0 ]; then exit 0; fi
ls | grep -E "^$CHART_NAME-[0-9]{8}T[0-9]{6}Z-r[0-9]+\.db(\.age)?$" | grep -Fvx "$saved" | sort -r | tail -n "+$CHART_KEEP" |
    while read -r old; do
        old_revision=${old##*-r}
        # Revisions never fall within a cluster. Such a backup may be the only copy of a cluster that was lost.
        if [ "${old_revision%%.*}" -gt "$revision" ]; then
            log "kept $old: its revision is higher than the cluster's"
        else
            rm "$old"
            log "deleted $old"
        fi
    done
