# Turns a stored version into the definition to submit. $live holds the live app. An app that must not run twice now
# must not do so in its rollback either.
{minimumHealthCapacity: 0, maximumOverCapacity: 0} as $stop_first
| $live[0].app as $now
| del(.version, .versionInfo)
  + ($now | {upgradeStrategy} | select(.upgradeStrategy == $stop_first) // {})
  + ($now | {unreachableStrategy} | select(.unreachableStrategy == "disabled") // {})
