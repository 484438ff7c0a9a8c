"""Tests that no message and no source ends or blocks the language server, and that it has no side effects."""
import shutil
import unittest

from client import Client, Failed, ServerCase
from herdc import CLUSTER, HERDC, main

SOURCE = CLUSTER.replace("ON", "ops")


class Robustness(ServerCase):
    def setUp(self):
        super().setUp()
        self.lock()

    def assert_works(self):
        self.assertEqual(len(self.client.ask("definition", self.main, SOURCE.index("= debian") + 2, SOURCE)), 1)

    def test_malformed_messages(self):
        frame = Client.frame
        for data in (b"garbage\n", b"Content-Length: x\r\n\r\n{}", b"Content-Length: -1\r\n\r\n",
                     b"Content-Length: 99999999999999\r\n\r\n", b"Content-Length: 1000000\r\n\r\n{}",
                     b"Content-Length: 1\r\n\r\n{}", b"\r\n\r\n\0\xff", frame(b""), frame(b"{"),
                     frame(b"[]"), frame(b"7"), frame(b'{"method": 7}'), frame(b'"\xff"'),
                     frame(b"[" * 1000000 + b"]" * 1000000), frame({"id": {}, "method": "textDocument/hover"}),
                     frame({"method": "textDocument/didOpen", "params": []}),
                     frame({"method": "textDocument/didChange", "params": {"textDocument": {"uri": "untitled:1"}}}),
                     frame({"method": "textDocument/didOpen",
                            "params": {"textDocument": {"uri": "file:///", "text": ""}}})):
            with self.subTest(data=data[:60]):
                self.client.write(data)
                self.assert_works()

    def test_error_codes(self):
        for method, params, code in ("nonsense", {}, -32601), ("textDocument/hover", {"textDocument": 1}, -32602):
            with self.assertRaises(Failed) as failure:
                self.client.request(method, params)
            self.assertEqual(failure.exception.code, code)

    def test_positions_outside_the_text(self):
        self.assert_works()
        for method in "hover", "completion", "definition", "signatureHelp", "references", "implementation":
            for number in -1, 10 ** 6:
                self.client.ask(method, self.main, position={"line": number, "character": number})

    def test_evaluation_limits(self):
        for more in ("let a = [for i in 1..9999: count([for j in 1..9999: j])]\n", "let a = a\n",
                     "let a = " + "[" * 5000 + "\n"):
            text = SOURCE + more
            self.assertTrue(self.client.check(self.main, text))
            for method in "hover", "completion":
                self.client.ask(method, self.main, len(text) - 2)
            self.assert_works()

    def test_exit_status(self):
        self.client.request("shutdown", None)
        self.client.notify("exit", None)
        self.assertEqual(self.client.process.wait(60), 0)

    @unittest.skipUnless(shutil.which("strace"), "strace is not installed")
    def test_no_secret_command_and_no_socket(self):
        self.client.close()
        self.client = Client(
            ["strace", "-f", "-o", self.directory / "calls", "-e", "trace=execve,socket", HERDC, "lsp"])
        text = SOURCE.replace("host.ordinal", "token") + 'secret token { command = ["touch", "ran"] }\n'
        self.client.check(self.main, text)
        for method in "hover", "completion", "implementation", "codeLens", "rename":
            self.client.ask(method, self.main, text.index("token"), newName="other")
        self.client.request("shutdown", None)
        calls = [line for line in (self.directory / "calls").read_text().splitlines() if "execve(" in line
                 or "socket(" in line]
        self.assertEqual([line for line in calls[1:] if '"git"' not in line], [])


if __name__ == "__main__":
    main()
