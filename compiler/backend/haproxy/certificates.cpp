#include "compiler/backend/haproxy/certificates.h"

#include <fmt/format.h>

#include "compiler/backend/haproxy/listeners.h"
#include "compiler/backend/haproxy/sections.h"
#include "compiler/images/contexts.h"
#include "compiler/model/topology/engines/marathons.h"
#include "compiler/model/topology/routes.h"
#include "compiler/support/base/regex.h"

namespace herdc::haproxy {
namespace {

// HAProxy limits a line to 2048 bytes and 64 words.
constexpr std::size_t max_certificates = 24;

// Source: letsencrypt.org/docs/rate-limits, "New Certificates per Exact Set of Identifiers".
constexpr std::string_view lets_encrypt = "https://acme-v02.api.letsencrypt.org/";
constexpr std::int64_t duplicates_per_week = 5;

Acme build_acme(const model::Model& model, model::ProxyView declaration, DiagnosticSink& sink) {
  static const Regex email("[A-Za-z0-9._%+-]+@[A-Za-z0-9-]+(\\.[A-Za-z0-9-]+)+");
  static const Regex directory("https://[A-Za-z0-9.-]+(:[0-9]+)?(/.*)?");
  const auto source = declaration.tls().acme();
  if (!email.matches(*source.email())) {
    sink.report(catalog::invalid_acme_setting, source.email().span(), *source.email(), "an email address")
        .with_hint("write one address, such as \"ops@example.com\"");
  }
  if (!directory.matches(*source.directory())) {
    sink.report(catalog::invalid_acme_setting, source.directory().span(), *source.directory(),
                "an HTTPS URL of a host")
        .with_hint(
            "write \"https://HOST/PATH\", and set `ca` if the server's certificate is not publicly trusted");
  }
  if (const auto hosts = std::ssize(declaration.on().items());
      hosts > duplicates_per_week && source.directory()->starts_with(lets_encrypt)) {
    sink.report(catalog::duplicate_certificates, declaration.on().span(), hosts, duplicates_per_week)
        .with_note(source.span(), "automatic certificates are enabled here")
        .with_hint("add at most five hosts per week, or supply `certificates`");
  }
  return {*source.directory(),
          *source.email(),
          model[*source.account_key()].name,
          source.ca() ? model[*source.ca()].name : "",
          {source.span(), source.directory().span(), source.email().span(), source.account_key().span(),
           source.ca().span()}};
}

void check_wildcard_names(const Tls& tls, DiagnosticSink& sink) {
  for (const auto& name : tls.names) {
    if (name.text.starts_with('*')) {
      sink.report(catalog::no_certificate, name.span, fmt::format("the wildcard name `{}`", name.text))
          .with_note(tls.acme->spans.front(), "the HTTP-01 challenge cannot validate a wildcard")
          .with_hint("add a certificate for it to `tls.certificates`, or list the host names");
    }
  }
}

}  // namespace

std::optional<Tls> build_tls(const model::Model& model, model::ProxyView declaration, DiagnosticSink& sink) {
  const auto source = declaration.tls();
  if (!source) return std::nullopt;
  Tls tls{*source.port(), {}, *source.redirect(), source.span()};
  for (const auto& [name, span] : topology::host_names(declaration)) tls.names.push_back({name, span});
  const auto certificates = source.certificates();
  for (const auto secret : certificates) tls.certificates.push_back({model[*secret].name, secret.span()});
  if (source.acme()) {
    tls.acme = build_acme(model, declaration, sink);
  } else if (!certificates) {
    sink.report(catalog::no_certificate, source.span(), "`tls`")
        .with_hint("set `certificates`, or set `acme` to obtain them automatically");
  } else if (certificates.empty()) {
    sink.report(catalog::empty_proxy_list, certificates.span(), "certificates")
        .with_hint("add a `secret` whose file contains a certificate, its chain and its key");
  }
  if (tls.certificates.size() > max_certificates) {
    sink.report(catalog::platform_limit, certificates.span(), "certificates",
                fmt::format("a list of {}", tls.certificates.size()), "HAProxy",
                fmt::format("1 to {} in one line", max_certificates));
  }
  if (tls.acme && tls.certificates.empty()) check_wildcard_names(tls, sink);
  return tls;
}

void add_tls_bind(artifact::Lines& lines, const Proxy& proxy) {
  if (!proxy.tls) return;
  const auto& tls = *proxy.tls;
  std::string options = " ssl";
  for (const auto& certificate : tls.certificates) {
    options += " crt " + word("/run/secrets/" + certificate.text);
  }
  if (!tls.acme) return add_bind_lines(lines, proxy, tls.port, options + " alpn h2,http/1.1", tls.span);
  lines.add(".if defined(HERD_ACME)\n  # The container's start script sets HERD_ACME.", tls.span);
  add_bind_lines(lines, proxy, tls.port, options + " crt-list \"${HERD_ACME}/certificates\" alpn h2,http/1.1",
                 tls.span);
  lines.add(".endif", tls.span);
}

// The response repeats the token, so only the characters of base64url are accepted (RFC 8555, section 8.3).
void add_challenge_rule(artifact::Lines& lines, const Proxy& proxy) {
  if (!proxy.tls || !proxy.tls->acme) return;
  lines.add(R"(.if defined(HERD_ACME)
  # Answer the ACME challenges of all hosts of this proxy, which share one account.
  acl acme_path path_reg '^/\.well-known/acme-challenge/[-_A-Za-z0-9]+$'
  acl acme_name req.fhdr(host),field(1,:),lower -m str -f "${HERD_ACME}/names"
  http-request return status 200 content-type text/plain )"
            R"(lf-string "%[path,field(-1,/)].${HERD_ACME_THUMBPRINT}" if acme_name acme_path
.endif)",
            proxy.tls->acme->spans.front());
}

bool has_settings_file(const model::Model& model, model::ProxyView declaration) {
  return declaration.tls() || topology::marathon_login(model, declaration);
}

// The columns are names, a URL and an email address, which cannot contain spaces.
artifact::Lines render_settings(const Proxy& proxy) {
  artifact::Lines lines(proxy.tls ? proxy.tls->span : proxy.marathon_credentials->span);
  lines.add(image::banner).add("#");
  lines.add(fmt::format("# Settings for the scripts in the container of proxy {} in cluster {}.", proxy.name,
                        proxy.cluster));
  if (const auto& secret = proxy.marathon_credentials) {
    lines.add("\n# marathon-credentials SECRET\nmarathon-credentials " + secret->text, secret->span);
  }
  if (!proxy.tls) return lines;
  if (const auto& acme = proxy.tls->acme) {
    lines.add(
        fmt::format("\n# acme DIRECTORY EMAIL KEY-SECRET [CA-SECRET]\nacme {} {} {}{}{}", acme->directory,
                    acme->email, acme->account_key, acme->ca.empty() ? "" : " ", acme->ca),
        acme->spans);
  }
  lines.add("").add("# certificate SECRET");
  for (const auto& secret : proxy.tls->certificates) lines.add("certificate " + secret.text, secret.span);
  lines.add("").add("# name HOST (needs a certificate)");
  for (const auto& name : proxy.tls->names) lines.add("name " + name.text, name.span);
  return lines;
}

}  // namespace herdc::haproxy
