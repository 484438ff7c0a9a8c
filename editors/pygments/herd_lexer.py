"""A Pygments lexer for .herd files. It takes its words from the TextMate grammar, which editors/words.py updates."""
import json
from pathlib import Path

from pygments.lexer import RegexLexer, include
from pygments.token import Comment, Keyword, Name, Number, Operator, Punctuation, String, Text

__all__ = ["HerdLexer"]

RULES = json.loads((Path(__file__).parents[1] / "vscode/syntaxes/herd.tmLanguage.json").read_text())["repository"]
WORDS = {"number": Number, "constant": Keyword.Constant, "conditional": Keyword, "keyword": Keyword,
         "function": Name.Function, "kind": Keyword.Declaration, "field": Name.Attribute, "root": Name.Builtin}


class HerdLexer(RegexLexer):
    name, aliases, filenames = "herd", ["herd"], ["*.herd"]
    tokens = {
        "root": [
            (r"\s+", Text.Whitespace),
            (r"#.*", Comment.Single),
            (r'"""', String, "multiline"),
            (r'"', String, "string"),
            *((RULES[rule]["match"], token) for rule, token in WORDS.items()),
            (r"[\w-]+", Name),
            (r"[=!<>+*/|]+|\.\.", Operator),
            (r".", Punctuation),
        ],
        "escapes": [(r"\\\(", String.Interpol, "interpolation"), (r"\\.", String.Escape)],
        "string": [include("escapes"), (r'"|$', String, "#pop"), (r'[^"\\\n]+|.', String)],
        "multiline": [(r'"""', String, "#pop"), include("escapes"), (r'[^"\\]+|.', String)],
        "interpolation": [(r"\)", String.Interpol, "#pop"), (r"\(", Punctuation, "group"), include("root")],
        "group": [(r"\)", Punctuation, "#pop"), (r"\(", Punctuation, "#push"), include("root")],
    }
