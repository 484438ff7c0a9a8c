# Prints the changed fields in Nomad's plan of a job.
def shown: if . == "" then "(none)" else tojson | .[1:-1] end;

def changes($path):
  (.Fields[]?
    | select(.Type == "Edited" or (.Type != "None" and (.Old + .New | IN("", "0", "false") | not)))
    | select(.Name | test("^Meta\\[org\\.herdc\\.(secrets|definition)") | not)
    | . as {$Name, $Old, $New}
    | "\($path)\($Name): \($Old | shown) -> \($New | shown)" | field_change($path + $Name; $Old; $New)),
  (.Objects[]? | changes("\($path)\(.Name).")),
  ((.TaskGroups[]?, .Tasks[]?) | changes($path));

.Diff | changes("")
