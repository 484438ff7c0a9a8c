"""Mangles the layout of .herd files without changing their meaning."""
import re

TOKEN = re.compile(r"#[^\n]*|[ \t]+|\n|[A-Za-z_]\w*(?:-\w+)*|\d+(?:\.\d+)?\w*|\.\.|[=!<>+]=|.")


def text_end(source, at):
    """Returns the end of the string that starts at `at`, including its interpolations."""
    quotes = '"""' if source.startswith('"""', at) else '"'
    at += len(quotes)
    while not source.startswith(quotes, at):
        if source.startswith("\\(", at):
            at = interpolation_end(source, at + 2)
        else:
            at += 2 if source[at] == "\\" else 1
    return at + len(quotes)


def interpolation_end(source, at):
    depth = 0
    while depth or source[at] != ")":
        depth += (source[at] == "(") - (source[at] == ")")
        at = text_end(source, at) if source[at] == '"' else at + 1
    return at + 1


def tokens(source):
    at = 0
    while at < len(source):
        end = text_end(source, at) if source[at] == '"' else TOKEN.match(source, at).end()
        yield source[at:end]
        at = end


def blanks(random, before, after):
    glued = re.search(r'[\w"]$', before) and re.match(r'[\w"]', after) or "-" in (before, after)
    return random.choice([" ", "  ", "\t"] + ([] if glued else ["", ""]))


def spoil_blanks(source, random):
    """Changes the indentation and the spaces between tokens."""
    result, before = "", "\n"
    for token in tokens(source):
        if re.fullmatch(r"[ \t]+", token):
            continue
        if before == "\n":
            result += random.choice(["", " ", "\t", "        "])
        elif token == "\n" or token.startswith("#"):
            result += random.choice([" ", "\t"])
        else:
            result += blanks(random, before, token)
        result += token
        before = token
    return result


def spoil_lines(source, random):
    """Inserts line breaks and blank lines wherever the language allows them."""
    result, before = [], ["", ""]
    for token in tokens(source):
        in_header = "for" in before  # the comma of `for key, value`
        if token in ("]", ")", "}") and random.random() < 0.2:
            result.append("\n")
        result.append(token)
        if token in ("[", "(", "{", ",", "+", "==", "then", "else") and not in_header and random.random() < 0.3:
            result.append(random.choice(["\n", "\n\n", "\n \n\n"]))
        elif token == "\n" and random.random() < 0.2:
            result.append("\n" * random.randint(1, 3))
        if token.strip():
            before = [before[1], token]
    return "".join(result)


def spoil_comments(source, random):
    """Inserts numbered comments wherever a line may end."""
    result, before, count = [], ["", ""], 0

    def comment():
        nonlocal count
        count += 1
        return f"# inserted {count}\n"

    for token in tokens(source):
        in_header = "for" in before
        if token == "\n" and not before[1].startswith("#") and random.random() < 0.3:
            result.append(" " + comment())
        else:
            result.append(token)
        if token == "\n" and random.random() < 0.1:
            result.append(random.choice(["", "\n", "    "]) + comment())
        elif token in ("[", "(", "{", ",", "+", "==", "then", "else") and not in_header and random.random() < 0.2:
            result.append(random.choice([" ", "\n", "\n\n\t"]) + comment())
        if token.strip():
            before = [before[1], token]
    return "".join(result)
