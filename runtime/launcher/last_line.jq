# Constructs the last line of the report. The input is the recorded errors as a string, and $code is the exit status.
{kind: "launcher", $resource}
+ if $code == 0 then {}
  else (split("\n")[0] // "the launcher exited with status \($code)") as $message
    | if $code == $waiting then {waiting: $message} else {error: $message} end
  end
