# Prints the differences between the objects in $live and the result of a dry run.
($live[0] | INDEX(reference)) as $old
| .[] | reference as $object
| if $old[$object] == null then "\($object): add"
  else ($old[$object] | leaves) as $before
    | leaves as $after
    | ($before + $after | keys[]) as $key | select($before[$key] != $after[$key])
    | "\($object) \($key): \($before[$key] | shown) -> \($after[$key] | shown)"
    | field_change([$object, $key]; $before[$key]; $after[$key])
  end
