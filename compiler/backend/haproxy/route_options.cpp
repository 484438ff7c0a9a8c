// Validates the options of a route.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>

#include "compiler/backend/haproxy/raw_lines.h"
#include "compiler/backend/haproxy/route_builder.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::haproxy {
namespace {

namespace option = schema::field::route;

constexpr std::array http_fields = {
    option::auth,          option::redirect,       option::strip_prefix,    option::location_prefix,
    option::redirect_root, option::sticky,         option::request_headers, option::response_headers,
    option::hsts,          option::https_redirect, option::maintenance};
constexpr std::array server_fields = {
    option::only,        option::check,          option::check_port,      option::check_status,
    option::balance,     option::sticky,         option::location_prefix, option::timeouts,
    option::backend_tls, option::request_headers};

diagnostics::Diagnostic& report_inapplicable(const RouteBuilder& builder, Span span, std::string_view name,
                                             std::string_view reason) {
  return builder.sink.report(catalog::inapplicable_route_field, span, name, builder.route.label, reason);
}

diagnostics::Diagnostic& report_invalid(const RouteBuilder& builder, Span span, std::string_view name,
                                        std::string_view problem) {
  builder.route.valid = false;
  return builder.sink.report(catalog::invalid_route_field, span, name, builder.route.label, problem);
}

/// Reports those of `fields` that the route sets, and returns whether there are any.
bool reject(const RouteBuilder& builder, std::span<const schema::FieldId> fields, std::string_view reason,
            std::string_view hint) {
  bool found = false;
  for (const auto id : fields) {
    const model::AnyView value(builder.source->find(id));
    if (!value || value.as<bool>() == false) continue;
    report_inapplicable(builder, value.span(), schema::info(id).name, reason).with_hint(std::string(hint));
    found = true;
  }
  return found;
}

/// Reports the fields that the kind of route does not support, and returns whether there are any.
bool has_inapplicable_fields(const RouteBuilder& builder) {
  const auto source = builder.source;
  const auto& route = builder.route;
  if (source.mode() == "tcp" && route.has_host()) {
    return reject(builder, std::array{option::mode}, "a TCP connection has no host name",
                  "label the route with a port, such as \":5432\"");
  }
  if (!route.http) {
    constexpr std::string_view reason = "it forwards TCP connections";
    constexpr std::string_view hint = "set `mode = \"http\"` if the servers speak HTTP";
    if (const auto server = source.timeouts().server()) {
      report_inapplicable(builder, server.span(), "server", reason)
          .with_hint("set `timeouts { tunnel = … }`");
    }
    if (source.balance() == "uri") reject(builder, std::array{option::balance}, reason, hint);
    return reject(builder, http_fields, reason, hint);
  }
  if (!route.has_host() && reject(builder, std::array{option::hsts, option::https_redirect},
                                  "its port has no TLS", "label the route with a host name")) {
    return true;
  }
  if (!builder.proxy.tls && reject(builder, std::array{option::https_redirect}, "the proxy has no `tls`",
                                   "add `tls` to the proxy")) {
    return true;
  }
  return source.redirect() &&
         reject(builder, server_fields, "a redirect has no servers", "remove the field, or `redirect`");
}

void check_prefix(const RouteBuilder& builder, model::Typed<std::string> prefix, std::string_view name) {
  static const Regex grammar("(/[A-Za-z0-9._~@-]+)+");
  if (prefix && !grammar.matches(*prefix)) {
    report_invalid(builder, prefix.span(), name, "it is not a path prefix")
        .with_hint(
            "write segments of letters, digits and `-._~@` without a trailing slash, such as \"/api/v1\"");
  }
}

/// Reports a `strip_prefix` that no request of the route can have.
void check_stripped_prefix(const RouteBuilder& builder) {
  const auto prefix = builder.source.strip_prefix();
  check_prefix(builder, prefix, "strip_prefix");
  if (!prefix || prefix->ends_with('/')) return;
  const auto overlaps = [&](const topology::RoutePattern& pattern) {
    return (pattern.path + "/").starts_with(*prefix + "/") || prefix->starts_with(pattern.path + "/");
  };
  if (std::ranges::none_of(builder.route.patterns, overlaps)) {
    report_invalid(builder, prefix.span(), "strip_prefix", "no path of the route starts with it")
        .with_hint(fmt::format("did you mean \"{}\"?", builder.route.patterns.front().path));
  }
}

void check_redirect(const RouteBuilder& builder) {
  static const Regex grammar("(https?://[^/?#]|/)[!-~]*");
  const auto redirect = builder.source.redirect();
  if (!redirect) return;
  const auto to = redirect.to();
  if (to->size() > 1024 || !grammar.matches(*to)) {
    report_invalid(builder, to.span(), "redirect", "it is not an HTTP URL or a path")
        .with_hint("write \"https://example.com\" or \"/path\", and percent-encode spaces");
  } else if (*redirect.keep_path() && to->find_first_of("?#") != std::string::npos) {
    report_invalid(builder, to.span(), "redirect", "a path cannot be appended after `?` or `#`")
        .with_hint("set `keep_path = false`");
  }
  constexpr std::array<std::int64_t, 5> codes = {301, 302, 303, 307, 308};
  if (std::ranges::find(codes, *redirect.status()) == codes.end()) {
    builder.sink.report(catalog::platform_limit, redirect.status().span(), "status",
                        std::to_string(*redirect.status()), "HAProxy", "301, 302, 303, 307 or 308");
  }
}

void check_headers(const RouteBuilder& builder, model::MapView<model::Typed<std::string>> headers) {
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7F; };
  for (const auto& [name, value] : headers) {
    const auto lower = to_lower(name);
    if (lower == "content-length" || lower == "transfer-encoding") {
      report_invalid(builder, value.key_span(), name, "this header delimits the message")
          .with_hint("remove it");
    } else if (std::ranges::any_of(*value, is_control)) {
      report_invalid(builder, value.span(), name, "the value contains a control character")
          .with_hint("write the value on one line");
    }
  }
}

void check_expected_status(const RouteBuilder& builder) {
  static const Regex grammar("[1-5][0-9][0-9](-[1-5][0-9][0-9])?");
  const auto status = builder.source.check_status();
  if (!status) return;
  const auto is_valid = [](const std::string& range) {
    return grammar.matches(range) && range.substr(0, 3) <= range.substr(range.size() - 3);
  };
  if (!builder.route.check.path) {
    report_inapplicable(builder, status.span(), "check_status", "its health check only opens a connection")
        .with_hint("set `check` to a URL path");
  } else if (!std::ranges::all_of(split(*status.text(), ","), is_valid)) {
    report_invalid(builder, status.span(), "check_status", "it is not a list of HTTP status codes")
        .with_hint("write a code, or codes and ranges such as \"200-399,401\"");
  }
}

/// Returns whether a target uses TLS with a server that has no DNS name of its own.
bool needs_server_name(const Target& target) {
  const auto has_name = [](const Server& server) { return !server.dns_name.empty(); };
  return target.tls && (target.port || !std::ranges::all_of(target.servers, has_name));
}

void check_backend_tls(const RouteBuilder& builder) {
  const auto tls = builder.source.backend_tls();
  if (tls.verify() == false) {
    if (tls.ca()) {
      report_inapplicable(builder, tls.ca().span(), "ca", "it has `verify = false`")
          .with_hint("remove one of them");
    }
  } else if (std::ranges::any_of(builder.route.targets, needs_server_name) && !tls.server_name() &&
             builder.route.exact_host() == nullptr) {
    report_invalid(builder, tls.span(), "backend_tls", "there is no name to verify the certificate against")
        .with_hint("set `backend_tls { server_name = \"…\" }`");
  }
}

void check_drain(const RouteBuilder& builder) {
  // An update drains twice, and a deployment's lock expires after 30 idle minutes. See
  // runtime/host/takeover.sh.
  constexpr std::int64_t max_milliseconds = 600'000;
  const auto drain = builder.source.timeouts().drain();
  if (!drain) return;
  const auto& targets = builder.route.targets;
  const auto is_service = [](const Target& target) { return target.port && !target.scheduler.valid(); };
  if (builder.source.only()) {
    report_inapplicable(builder, drain.span(), "drain", "a route with `only` is not drained")
        .with_hint("set `stop_timeout` in the service");
  } else if (!targets.empty() && std::ranges::none_of(targets, is_service)) {
    report_inapplicable(builder, drain.span(), "drain", "only services are drained, and it leads to none")
        .with_hint("remove it; for an app, set `stop_timeout` in the app");
  } else if (drain->milliseconds > max_milliseconds) {
    report_invalid(builder, drain.span(), "drain", "it is longer than 10 minutes")
        .with_hint("set it to 10min, and let longer requests finish within the service's `stop_timeout`");
  }
}

}  // namespace

void check_options(const RouteBuilder& builder) {
  if (has_inapplicable_fields(builder)) return;
  builder.route.valid = true;
  const auto source = builder.source;
  check_stripped_prefix(builder);
  check_prefix(builder, source.location_prefix(), "location_prefix");
  check_redirect(builder);
  check_headers(builder, source.request_headers());
  check_headers(builder, source.response_headers());
  for (const auto& [name, value] : source.request_headers()) {
    check_header_secret(model::ProxyView(builder.model[source->owner]), name, value, builder.sink);
  }
  check_expected_status(builder);
  // A response must fit into one buffer of 16 KiB.
  if (const auto page = source.maintenance().page();
      page && (page->size() > 8192 || page->find('\0') != std::string::npos)) {
    report_invalid(builder, page.span(), "page", "it is larger than 8 KiB, or has a NUL byte")
        .with_hint("link to images and style sheets on another route");
  }
  check_backend_tls(builder);
  check_duration(builder, source.timeouts().connect(), "connect");
  check_duration(builder, source.timeouts().server(), "server");
  check_duration(builder, source.timeouts().tunnel(), "tunnel");
  check_drain(builder);
  check_duration(builder, source.rate_limit().per(), "per");
  if (const auto requests = source.rate_limit().requests()) {
    check_range(builder, requests.span(), "requests", *requests, std::numeric_limits<std::int32_t>::max());
  }
}

}  // namespace herdc::haproxy
