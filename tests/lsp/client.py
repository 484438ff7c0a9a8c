"""A minimal client of the Language Server Protocol, for the tests and the benchmark."""
import json
import os
import select
import subprocess
from pathlib import Path
from urllib.parse import unquote

from herdc import HERDC, Case

CAPABILITIES = {"textDocument": {"completion": {"completionItem": {"snippetSupport": True}}}}


class Failed(Exception):
    """An error response."""

    def __init__(self, error):
        super().__init__(error["message"])
        self.code = error["code"]


def position_of(text, offset):
    lines = text[:offset].split("\n")
    return {"line": len(lines) - 1, "character": len(lines[-1].encode("utf-16-le")) // 2}


def offset_of(text, position):
    lines = text.split("\n")
    before = lines[position["line"]].encode("utf-16-le")[:2 * position["character"]].decode("utf-16-le")
    return sum(len(line) + 1 for line in lines[:position["line"]]) + len(before)


def path_of(uri):
    return Path(unquote(uri.removeprefix("file://")))


def apply_edits(text, edits):
    for begin, end, new in sorted(
        ((offset_of(text, edit["range"]["start"]), offset_of(text, edit["range"]["end"]), edit["newText"])
         for edit in edits), reverse=True):
        text = text[:begin] + new + text[end:]
    return text


class Client:
    timeout = 60  # seconds; a longer silence is a hang

    def __init__(self, command=(HERDC, "lsp"), capabilities=CAPABILITIES, **options):
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0, **options)
        self.buffer, self.count, self.texts, self.diagnostics, self.messages = b"", 0, {}, {}, []
        self.request("initialize", {"capabilities": capabilities, "processId": None, "rootUri": None})
        self.notify("initialized", {})

    def close(self):
        self.process.stdin.close()
        self.process.stdout.read()
        self.process.stdout.close()
        return self.process.wait(self.timeout)

    def write(self, data):
        while data:
            data = data[self.process.stdin.write(data):]

    @staticmethod
    def frame(message):
        body = message if isinstance(message, bytes) else json.dumps({"jsonrpc": "2.0", **message}).encode()
        return b"Content-Length: %d\r\n\r\n%s" % (len(body), body)

    def receive(self):
        while True:
            head, separator, rest = self.buffer.partition(b"\r\n\r\n")
            if separator and len(rest) >= (length := int(head.split()[1])):
                break
            assert select.select([self.process.stdout], [], [], self.timeout)[0], "the server hangs"
            chunk = os.read(self.process.stdout.fileno(), 1 << 20)
            assert chunk, f"the server has exited with status {self.process.wait()}"
            self.buffer += chunk
        message, self.buffer = json.loads(rest[:length]), rest[length:]
        if message.get("method") == "textDocument/publishDiagnostics":
            self.diagnostics[path_of(message["params"]["uri"])] = message["params"]["diagnostics"]
        if message.get("method") == "window/showMessage":
            self.messages.append(message["params"]["message"])
        return message

    def notify(self, method, params):
        self.write(self.frame({"method": method, "params": params}))

    def request(self, method, params, before=b""):
        self.count += 1
        self.write(before + self.frame({"id": self.count, "method": method, "params": params}))
        while (message := self.receive()).get("id") != self.count:
            pass
        if "error" in message:
            raise Failed(message["error"])
        return message["result"]

    def edit(self, path, text):
        """Returns the message that opens `path` with `text`, or changes it to that."""
        document, known = {"uri": path.as_uri(), "version": self.count}, path in self.texts
        self.texts[path] = text
        if known:
            return self.frame({"method": "textDocument/didChange",
                               "params": {"textDocument": document, "contentChanges": [{"text": text}]}})
        return self.frame({"method": "textDocument/didOpen",
                           "params": {"textDocument": {**document, "languageId": "herd", "text": text}}})

    def check(self, path, text):
        """Sets the text of a buffer, and returns its diagnostics."""
        self.request("textDocument/documentSymbol", {"textDocument": {"uri": path.as_uri()}}, self.edit(path, text))
        self.diagnostics.pop(path, None)
        while path not in self.diagnostics:
            self.receive()
        return self.diagnostics[path]

    def save(self, path):
        """Saves a buffer, and returns its diagnostics."""
        path.write_text(self.texts[path])
        self.notify("textDocument/didSave", {"textDocument": {"uri": path.as_uri()}})
        self.diagnostics.pop(path, None)
        while path not in self.diagnostics:
            self.receive()
        return self.diagnostics[path]

    def ask(self, method, path, offset=0, text=None, **params):
        """Sends a request about a position, after an edit if `text` is given."""
        before = b"" if text is None else self.edit(path, text)
        return self.request("textDocument/" + method, {"textDocument": {"uri": path.as_uri()},
                                                       "position": position_of(self.texts[path], offset), **params},
                            before)

    def edited(self, workspace_edit):
        """Returns the new text of each file of an edit."""
        paths = {path_of(uri): edits for uri, edits in workspace_edit["changes"].items()}
        return {path: apply_edits(self.texts.get(path) or path.read_text(), edits) for path, edits in paths.items()}


class ServerCase(Case):
    def setUp(self):
        super().setUp()
        self.client = Client()
        self.addCleanup(lambda: self.client.close())
        self.main = self.directory / "cluster.herd"
