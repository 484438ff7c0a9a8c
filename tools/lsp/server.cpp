// Dispatches JSON-RPC messages, and converts between their JSON and the plain types of the other files.

#include "tools/lsp/server.h"

#include <fmt/format.h>

#include <deque>
#include <nlohmann/json.hpp>
#include <ostream>

#include "compiler/frontend/format/format.h"
#include "compiler/support/base/assert.h"
#include "tools/lsp/completion.h"
#include "tools/lsp/documents.h"
#include "tools/lsp/effects.h"
#include "tools/lsp/hover.h"
#include "tools/lsp/navigation.h"
#include "tools/lsp/shown_diagnostics.h"
#include "tools/report/pages.h"

namespace herdc::lsp {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Point, line, character)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Range, start, end)

namespace {

using Json = nlohmann::json;

enum MessageType { error_message = 1, warning_message = 2 };

template <class T>
T value_or_throw(Result<T> result) {
  if (!result) throw RequestError{request_failed, result.failure().message};
  return std::move(*result);
}

/// nlohmann/json copies and compares values recursively.
constexpr int max_json_depth = 100;

constexpr const char* capabilities = R"json({
  "positionEncoding": "utf-16",
  "textDocumentSync": {"openClose": true, "change": 2, "save": true},
  "codeActionProvider": {"codeActionKinds": ["quickfix"]},
  "codeLensProvider": {},
  "completionProvider": {"triggerCharacters": [".", "\""]},
  "definitionProvider": true,
  "documentFormattingProvider": true,
  "documentSymbolProvider": true,
  "hoverProvider": true,
  "implementationProvider": true,
  "referencesProvider": true,
  "renameProvider": {"prepareProvider": true},
  "signatureHelpProvider": {"triggerCharacters": ["(", ","]}
})json";

Json markdown(const artifact::Markdown& content) {
  return {{"kind", "markdown"}, {"value", content.source()}};
}

Json to_json(const std::vector<Heading>& headings) {
  constexpr int class_kind = 5, property_kind = 7, interface_kind = 11, variable_kind = 13;  // `SymbolKind`
  auto result = Json::array();
  for (const auto& [name, detail, kind, range, name_range, children] : headings) {
    using enum Symbol::Kind;
    const auto number = kind == block       ? class_kind
                        : kind == component ? interface_kind
                        : kind == param     ? property_kind
                                            : variable_kind;
    result.push_back({{"name", name},
                      {"detail", detail},
                      {"kind", number},
                      {"range", range},
                      {"selectionRange", name_range},
                      {"children", to_json(children)}});
  }
  return result;
}

class Server {
 public:
  explicit Server(platform::Environment& environment) : out_(environment.out), workspace_(environment) {}

  int run(const Input& input) {
    for (MessageReader reader; !has_exited_;) {
      if (is_stale_ && !input.is_ready()) guarded(nullptr, [&] { publish_diagnostics(); });
      const auto bytes = input.read();
      if (!bytes || bytes->empty()) break;
      reader.append(*bytes);
      std::deque<Json> queue;
      while (const auto text = reader.next()) queue.push_back(parse(*text));
      for (; !queue.empty() && !has_exited_; queue.pop_front()) handle(queue.front(), queue);
    }
    return is_shut_down_ ? 0 : 1;
  }

 private:
  using Handler = Json (Server::*)(const Json& params);

  // Messages

  /// Returns a discarded value if `text` is invalid or too deeply nested.
  static Json parse(const std::string& text) {
    bool is_too_deep = false;
    const auto keep = [&](int depth, Json::parse_event_t, Json&) {
      is_too_deep |= depth > max_json_depth;
      return !is_too_deep;
    };
    auto message = Json::parse(text, keep, /*allow_exceptions=*/false);
    return is_too_deep ? Json(Json::value_t::discarded) : message;
  }

  void send(Json message) {
    message["jsonrpc"] = "2.0";
    const auto text = message.dump(-1, ' ', false, Json::error_handler_t::replace);
    out_ << "Content-Length: " << text.size() << "\r\n\r\n" << text << std::flush;
  }

  void notify(const char* method, Json params) { send({{"method", method}, {"params", std::move(params)}}); }

  /// Runs `work`, and reports its failure as the response to `id`, or to the log if that is null.
  void guarded(const Json* id, const std::function<void()>& work) {
    RequestError error;
    try {
      return work();
    } catch (const RequestError& thrown) {
      error = thrown;
    } catch (const Json::exception& thrown) {
      error = {invalid_params, thrown.what()};
    } catch (const std::exception& thrown) {
      error = {internal, thrown.what()};
      workspace_.invalidate();  // an evaluation may have stopped halfway
    }
    if (id != nullptr) {
      return send({{"id", *id}, {"error", {{"code", error.code}, {"message", error.message}}}});
    }
    notify(error.code == internal ? "window/showMessage" : "window/logMessage",
           {{"type", error_message}, {"message", error.message}});
  }

  /// Handles a request or a notification. A later message in `queue` may cancel a request.
  void handle(const Json& message, const std::deque<Json>& queue) {
    static const Json null;
    if (message.is_object() && !message.contains("method") &&
        (message.contains("result") || message.contains("error"))) {
      return;  // a response
    }
    const bool is_valid = message.is_object() && message.contains("method") && message["method"].is_string();
    // A notification has no ID and gets no response. An invalid message gets one with a null ID.
    const auto* id = message.contains("id") ? &message["id"] : is_valid ? nullptr : &null;
    guarded(id, [&] {
      if (message.is_discarded()) throw RequestError{parse_error, "the message is not valid JSON"};
      if (!is_valid) throw RequestError{invalid_request, "the message has no method"};
      const auto handler = find_handler(message["method"].get<std::string>());
      if (id != nullptr) {
        const Json cancellation = {
            {"jsonrpc", "2.0"}, {"method", "$/cancelRequest"}, {"params", {{"id", *id}}}};
        if (handler == nullptr) throw RequestError{method_not_found, "unknown method"};
        if (is_shut_down_) throw RequestError{invalid_request, "the server is shut down"};
        if (std::find(queue.begin(), queue.end(), cancellation) != queue.end()) {
          throw RequestError{request_cancelled, "cancelled"};
        }
      }
      auto result =
          handler != nullptr ? (this->*handler)(message.contains("params") ? message["params"] : null) : null;
      if (id != nullptr) send({{"id", *id}, {"result", std::move(result)}});
    });
  }

  static Handler find_handler(const std::string& method) {
    static const std::map<std::string, Handler> handlers = {
        {"initialize", &Server::initialize},
        {"shutdown", &Server::shut_down},
        {"exit", &Server::exit},
        {"workspace/didChangeWatchedFiles", &Server::invalidate},
        {"textDocument/didSave", &Server::save},
        {"textDocument/didOpen", &Server::open},
        {"textDocument/didChange", &Server::change},
        {"textDocument/didClose", &Server::close},
        {"textDocument/codeAction", &Server::code_actions},
        {"textDocument/codeLens", &Server::code_lenses},
        {"textDocument/completion", &Server::completion},
        {"textDocument/definition", &Server::definition},
        {"textDocument/documentSymbol", &Server::document_symbols},
        {"textDocument/formatting", &Server::formatting},
        {"textDocument/hover", &Server::hover},
        {"textDocument/implementation", &Server::implementation},
        {"textDocument/prepareRename", &Server::prepare_rename},
        {"textDocument/references", &Server::references},
        {"textDocument/rename", &Server::rename},
        {"textDocument/signatureHelp", &Server::signature_help}};
    const auto found = handlers.find(method);
    return found == handlers.end() ? nullptr : found->second;
  }

  Json initialize(const Json& params) {
    const auto has = [&](const char* pointer) {
      const Json::json_pointer path(pointer);
      return params.contains(path) && params[path] != false && !params[path].is_null();
    };
    has_snippets_ = has("/capabilities/textDocument/completion/completionItem/snippetSupport");
    has_annotations_ = has("/capabilities/workspace/workspaceEdit/changeAnnotationSupport") &&
                       has("/capabilities/workspace/workspaceEdit/documentChanges");
    has_lens_refresh_ = has("/capabilities/workspace/codeLens/refreshSupport");
    return {{"capabilities", Json::parse(capabilities)},
            {"serverInfo", {{"name", "herdc"}, {"version", pipeline::version()}}}};
  }

  Json shut_down(const Json&) {
    is_shut_down_ = true;
    return nullptr;
  }

  Json exit(const Json&) {
    has_exited_ = true;
    return nullptr;
  }

  // Documents

  static std::string path_in(const Json& params) {
    return path_of(params.at("textDocument").at("uri").get<std::string>());
  }

  Json invalidate(const Json&) {
    workspace_.invalidate();
    is_stale_ = true;
    return nullptr;
  }

  Json open(const Json& params) {
    const auto path = path_in(params);
    if (path.empty()) return nullptr;
    const auto& document = params.at("textDocument");
    documents_.open(path, document.at("uri").get<std::string>(), document.at("text").get<std::string>());
    return invalidate(params);
  }

  Json change(const Json& params) {
    text_of(params);  // throws unless the document is open
    is_stale_ = true;
    for (const auto& edit : params.at("contentChanges")) {
      // An edit without a range replaces the whole document.
      workspace_.edit(path_in(params), edit.value("range", Range{{}, {UINT32_MAX, 0}}),
                      edit.at("text").get<std::string>());
    }
    return nullptr;
  }

  Json save(const Json& params) {
    // A draft has the lenses of only one environment.
    if (has_lens_refresh_) send({{"id", ++last_request_id_}, {"method", "workspace/codeLens/refresh"}});
    return invalidate(params);
  }

  Json close(const Json& params) {
    documents_.close(path_in(params));
    return invalidate(params);
  }

  const std::string& text_of(const Json& params) { return documents_.text_of(path_in(params)); }

  static std::uint32_t offset_in(const std::string& text, const Json& params) {
    return params.contains("position") ? offset_of(text, params["position"].get<Point>()) : 0;
  }

  Document document_of(const Json& params) {
    auto document = documents_.select(path_in(params));
    document.offset = offset_in(document.text, params);
    return document;
  }

  Json locations(const Analysis& analysis, const std::set<Location>& all) {
    auto result = Json::array();
    for (const auto& [path, range] : all) {
      result.push_back({{"uri", documents_.uri_in(analysis, path)}, {"range", range}});
    }
    return result;
  }

  // Diagnostics

  Json describe(const Analysis& analysis, const ShownDiagnostic& shown) {
    const auto& diagnostic = shown.found.diagnostic;
    auto related = Json::array();
    for (const auto& [location, text] : related_locations(shown)) {
      related.push_back({{"location", locations(analysis, {location})[0]}, {"message", text}});
    }
    const auto code = code_text(diagnostic.code);
    return {{"range", shown.location.range},
            {"severity", shown_severity(diagnostic, analysis)},
            {"source", "herdc"},
            {"code", code},
            {"codeDescription",
             {{"href", documents_.uri_of_copy(code + ".md", tools::linked_page_of(diagnostic.code))}}},
            {"message", full_message(diagnostic)},
            {"relatedInformation", std::move(related)}};
  }

  void publish_diagnostics() {
    is_stale_ = false;
    std::map<std::string, Json> by_uri;
    for (const auto& uri : std::exchange(published_, {})) by_uri[uri] = Json::array();
    std::set<std::string> entries;
    for (const auto& [uri, entry] : documents_.refresh_entries()) {
      entries.insert(entry);
      by_uri[uri] = Json::array();
    }
    for (const auto& entry : entries) {
      const auto& analysis = workspace_.analyze_quickly(entry);
      for (const auto& shown : shown_diagnostics(analysis)) {
        by_uri[documents_.uri_in(analysis, shown.location.path)].push_back(describe(analysis, shown));
      }
    }
    for (auto& [uri, list] : by_uri) {
      if (!list.empty()) published_.insert(uri);
      notify("textDocument/publishDiagnostics", {{"uri", uri}, {"diagnostics", std::move(list)}});
    }
  }

  Json code_actions(const Json& params) {
    const auto document = document_of(params);
    const auto range = params.at("range").get<Range>();
    const auto& analysis = workspace_.analyze_quickly(document.entry);
    auto actions = Json::array();
    for (const auto& shown : shown_diagnostics(analysis)) {
      const auto& [path, place] = shown.location;
      if (path != document.path || place.end.line < range.start.line || range.end.line < place.start.line) {
        continue;
      }
      for (const auto& fix : quick_fixes(shown)) {
        Json changes;
        for (const auto& [location, text] : fix.edits) {
          changes[documents_.uri_in(analysis, location.path)].push_back(
              {{"range", location.range}, {"newText", text}});
        }
        actions.push_back({{"title", fix.title},
                           {"kind", "quickfix"},
                           {"isPreferred", fix.is_safe},
                           {"diagnostics", Json::array({describe(analysis, shown)})},
                           {"edit", {{"changes", std::move(changes)}}}});
      }
    }
    return actions;
  }

  // Writing

  Json completion(const Json& params) {
    const auto document = document_of(params);
    std::optional<tools::Project> project;
    std::unique_ptr<tools::CompiledProject> run;
    const auto completion = complete(document.path, document.text, document.offset,
                                     [&](const std::string& text) -> const pipeline::Compilation& {
                                       project = workspace_.open(document.entry, {{document.path, text}});
                                       run = compile_for_completion(*project, document.path, document.offset);
                                       return run->compilation;
                                     });
    // The protocol requires a range on one line that contains the position.
    auto range = range_in(document.text, completion.begin, completion.end);
    if (range.start.line != range.end.line) range = range_in(document.text, document.offset, document.offset);
    auto items = Json::array();
    for (const auto& [symbol, snippet] : completion.proposals) {
      const bool is_snippet = has_snippets_ && !snippet.empty();
      if (symbol.kind == Symbol::Kind::snippet && !is_snippet) continue;
      Json item = {{"label", symbol.name},
                   {"kind", symbol.kind},
                   {"sortText", fmt::format("{:04}", items.size())},
                   {"insertTextFormat", is_snippet ? 2 : 1},
                   {"textEdit", {{"range", range}, {"newText", is_snippet ? snippet : symbol.name}}}};
      if (!symbol.detail.empty()) item["detail"] = symbol.detail;
      if (!symbol.doc.empty()) item["documentation"] = markdown(artifact::Markdown::text(symbol.doc));
      items.push_back(std::move(item));
    }
    return items;
  }

  Json signature_help(const Json& params) {
    const auto& text = text_of(params);
    const auto call = open_call(text, offset_in(text, params));
    if (!call) return nullptr;
    auto parameters = Json::array();
    auto at = call->function.name.size() + 1;
    for (const auto& name : split(call->function.parameters, ", ")) {
      parameters.push_back({{"label", {at, at + name.size()}}});
      at += name.size() + 2;
    }
    const Json signature = {{"label", fmt::format("{}({})", call->function.name, call->function.parameters)},
                            {"documentation", markdown(artifact::Markdown::text(call->function.doc))},
                            {"parameters", parameters}};
    return {{"signatures", Json::array({signature})},
            {"activeSignature", 0},
            {"activeParameter", std::min(call->argument, parameters.size() - 1)}};
  }

  Json formatting(const Json& params) {
    const auto& text = text_of(params);
    SourceMap sources;
    DiagnosticSink published;
    syntax::ParseCache cache;
    const auto formatted = format::format(sources, sources.add("", text), published, cache);
    if (!formatted || !formatted->valid || formatted->text == text) return Json::array();
    return Json::array({{{"range", range_in(text, 0, text.size())}, {"newText", formatted->text}}});
  }

  Json prepare_rename(const Json& params) {
    const auto document = document_of(params);
    return value_or_throw(find_renamable(workspace_.analyze(document.entry), document.path, document.offset));
  }

  Json rename(const Json& params) {
    const auto document = document_of(params);
    const auto name = params.at("newName").get<std::string>();
    auto& analysis = workspace_.analyze(document.entry);
    const auto [places, warning] =
        value_or_throw(lsp::rename(workspace_, analysis, document.path, document.offset, name));
    const bool needs_confirmation = has_annotations_ && !warning.empty();
    Json changes;
    for (const auto& [path, range] : places) {
      Json edit = {{"range", range}, {"newText", name}};
      if (needs_confirmation) edit["annotationId"] = "deployment";
      changes[documents_.uri_in(analysis, path)].push_back(std::move(edit));
    }
    if (!warning.empty()) notify("window/showMessage", {{"type", warning_message}, {"message", warning}});
    if (!needs_confirmation) return {{"changes", std::move(changes)}};
    Json result = {
        {"changeAnnotations",
         {{"deployment",
           {{"label", "Changes the deployment"}, {"description", warning}, {"needsConfirmation", true}}}}}};
    for (const auto& [uri, edits] : changes.items()) {
      result["documentChanges"].push_back(
          {{"textDocument", {{"uri", uri}, {"version", nullptr}}}, {"edits", edits}});
    }
    return result;
  }

  // Reading

  Json hover(const Json& params) {
    const auto document = document_of(params);
    const auto found =
        lsp::hover(workspace_.analyze(document.entry).indexes(), document.path, document.offset);
    return found ? Json{{"range", found->range}, {"contents", markdown(found->markdown)}} : Json();
  }

  Json definition(const Json& params) {
    const auto document = document_of(params);
    auto& analysis = workspace_.analyze(document.entry);
    return locations(analysis, definitions(analysis, document.path, document.offset));
  }

  Json references(const Json& params) {
    const auto document = document_of(params);
    auto& analysis = workspace_.analyze(document.entry);
    auto found = lsp::references(analysis, document.path, document.offset);
    if (!params.value(Json::json_pointer("/context/includeDeclaration"), true)) {
      for (const auto& declaration : definitions(analysis, document.path, document.offset)) {
        found.erase(declaration);
      }
    }
    return locations(analysis, found);
  }

  Json document_symbols(const Json& params) { return to_json(outline(text_of(params))); }

  /// Lists the generated lines of a source line. If a file on disk is out of date, they are in a copy.
  Json implementation(const Json& params) {
    constexpr std::size_t max_locations = 500;
    const auto document = document_of(params);
    const auto& analysis = workspace_.analyze(document.entry);
    auto result = Json::array();
    for (const auto& settings : analysis.environments()) {
      const auto traced = tools::trace(analysis.project, settings);
      if (traced->sink.has_errors()) {
        throw RequestError{request_failed, "nothing is generated while the project has errors"};
      }
      for (const auto& [name, file, lines] :
           generated_lines(*traced, document.path, params.at("position").get<Point>().line)) {
        if (result.size() >= max_locations) break;
        const auto path = "generated/" + name;
        const auto written = analysis.project.files->read(path, file.bytes.size());
        const auto uri = written && *written == file.bytes ? documents_.uri_in(analysis, path)
                                                           : documents_.uri_of_copy(path, file.bytes);
        for (const auto line : lines) {
          result.push_back({{"uri", uri}, {"range", Range{{line, 0}, {line, 0}}}});
        }
      }
    }
    return result;
  }

  Json code_lenses(const Json& params) {
    const auto document = document_of(params);
    const auto& analysis = workspace_.analyze_quickly(document.entry);
    auto result = Json::array();
    for (const auto& [location, title] : lenses_since_commit(workspace_, analysis)) {
      if (location.path == document.path) {
        result.push_back({{"range", location.range}, {"command", {{"title", title}, {"command", ""}}}});
      }
    }
    return result;
  }

  std::ostream& out_;
  Workspace workspace_;
  Documents documents_{workspace_};
  std::set<std::string> published_;  ///< the URIs that have diagnostics
  bool has_snippets_ = false, has_annotations_ = false, has_lens_refresh_ = false;
  int last_request_id_ = 0;  ///< of the requests to the client
  bool is_stale_ = false;    ///< the published diagnostics are out of date
  bool is_shut_down_ = false, has_exited_ = false;
};

}  // namespace

int serve(const Input& input, platform::Environment& environment) {
  throw_on_internal_error();
  return Server(environment).run(input);
}

}  // namespace herdc::lsp
