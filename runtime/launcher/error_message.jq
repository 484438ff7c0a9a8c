# Prints the message of an error response in one line, without a stack trace or an HTML page. The input is the body as
# a string. Marathon adds `details` about the invalid fields.
def detail: if type == "object" then "\(.path): \(.errors | join(", "))" else tostring end;
def from_json: fromjson? | objects | [(.message | strings | split("\n")[0]), (.details[]? | detail)] | join("; ");

([from_json][0] // select(startswith("<") | not))[:2000] | gsub("\\s+"; " ")
