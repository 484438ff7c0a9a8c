// Starts `herdc lsp` for the .herd files of a window.
const vscode = require("vscode");
const { LanguageClient } = require("vscode-languageclient/node");

let client;

exports.activate = (context) => {
  const command = vscode.workspace.getConfiguration("herd").get("path");
  // The files that a project reads, apart from those that it only copies.
  const fileEvents = vscode.workspace.createFileSystemWatcher("**/{*.herd,herd.lock,herd.toml,*.yml,*.yaml,*.json,*.csv,*Dockerfile*}");
  context.subscriptions.push(fileEvents);
  client = new LanguageClient("herd", "herd", { command, args: ["lsp"] }, {
    documentSelector: [{ scheme: "file", language: "herd" }],
    synchronize: { fileEvents },
  });
  return client.start();
};

exports.deactivate = () => client?.stop();
