# Adds the $values to the job's variable as the revision $new. Of the other revisions, it keeps those of the live
# version and of the last stable one among the $versions.
($versions[0].Versions // [] | [.[0], first(.[] | select(.Stable))] | map(.Meta["org.herdc.secrets"])) as $kept
| {Items: (
    (.Items // {} | with_entries(select(.key | split("/")[0] | IN($kept[]))))
    + ($values[0] | with_entries(.key = "\($new)/\(.key)")))}
