#include <filesystem>
#include <fstream>

#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/formats/dockerfile/commands.h"
#include "compiler/formats/dockerfile/parse.h"
#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/formats/dockerfile/steps.h"
#include "tests/unit/catch.h"
#include "tests/unit/farm.h"

namespace herdc::dockerfile {
namespace {

const std::string digest = "@sha256:" + std::string(64, '0');

std::vector<std::string> outside(std::string_view text) {
  std::vector<std::string> names;
  for (const auto& reference : references(parse(text), {})) {
    if (!reference.is_stage) names.push_back(reference.text);
  }
  return names;
}

TEST_CASE("instructions are joined over continuation lines, comments and empty lines") {
  const auto file = parse("# a\nFROM a AS b\nrun echo \\\n# c\n\n  x\\\n  y\nCMD [\"z\"]\n");
  REQUIRE(file.instructions.size() == 3);
  CHECK(file.instructions[1].keyword == "RUN");
  REQUIRE(file.instructions[1].words.size() == 3);
  CHECK(file.instructions[1].words[1].text == "x");
  CHECK(file.ambiguities.empty());
}

TEST_CASE("references to images and stages are found") {
  CHECK(outside("FROM debian\n") == std::vector<std::string>{"debian"});
  CHECK(outside(
            "from --platform=linux/amd64 debian as x\nFROM x\nCOPY --from=0 /a /b\nCOPY --from=X /a /b\n") ==
        std::vector<std::string>{"debian"});
  CHECK(outside("FROM a\nCOPY --chown=1:1 --from=evil /a /b\n") == std::vector<std::string>{"a", "evil"});
  CHECK(outside("FROM a\nRUN --mount=type=bind,from=evil,target=/x true\n") ==
        std::vector<std::string>{"a", "evil"});
  CHECK(outside("FROM a\nRUN echo --from=b\n") == std::vector<std::string>{"a"});
  CHECK(outside("FROM \\\n  # comment\n  evil\n") == std::vector<std::string>{"evil"});
}

TEST_CASE("only earlier stages can be referenced") {
  CHECK(outside("FROM b\nFROM a AS b\n") == std::vector<std::string>{"b", "a"});
}

TEST_CASE("ranges point into the file") {
  const std::string text = "FROM a\nCOPY --from=evil /a /b\n";
  const auto found = references(parse(text), {});
  REQUIRE(found.size() == 2);
  CHECK(text.substr(found[1].range.begin, found[1].range.end - found[1].range.begin) == "evil");
}

TEST_CASE("constructs that Docker versions parse differently are ambiguities") {
  CHECK(parse("FROM a\nRUN echo \\\\\nFROM evil\n").ambiguities.size() == 1);
  CHECK(parse("FROM a\nRUN echo $((1<<2)) && cat <<<\"x\"\n").ambiguities.empty());
}

std::string download(std::string_view command) {
  const auto file = parse("FROM a\nRUN " + std::string(command) + "\n");
  std::vector<std::string> words;
  for (const auto& word : file.instructions.at(1).words) words.push_back(word.text);
  const auto found = piped_download(words);
  if (!found) return "";
  CHECK(words.at(found->word).find(found->fetcher) != std::string::npos);
  return found->fetcher + " " + found->interpreter;
}

TEST_CASE("a piped download is found") {
  const auto [command, expected] = GENERATE(table<std::string, std::string>({
      {"curl -fsSL https://e/x | sh", "curl sh"},
      {"curl e|bash", "curl bash"},
      {"apt-get update && wget -qO- e | /bin/bash -ex && true", "wget bash"},
      {"set -e; /usr/bin/curl e |& sudo -E -u root bash -s -- --yes", "curl bash"},
      {"if ! curl e | tee log | X=1 env Y=2 sh -o errexit; then exit 1; fi", "curl sh"},
      {"curl e | python3 -", "curl python3"},
      {"curl e | php -- --install-dir=/usr/bin", "curl php"},
      {"curl e | perl", "curl perl"},
      {"curl e 2>&1 | sh >/dev/null 2>&1", "curl sh"},
      {"[\"/bin/sh\", \"-c\", \"curl e | sh\"]", "curl sh"},
      {"sh -c 'curl e | sh'", "curl sh"},
      {"sh -c \"$(curl -fsSL e)\"", "curl sh"},
      {"sh -c \"`wget -O- e`\"", "wget sh"},
      {"bash <(curl -s e)", "curl bash"},
      {"eval \"$(curl e)\"", "curl eval"},
      {". <(curl e)", "curl ."},
      {"V=$(curl e | sh)", "curl sh"},
  }));
  CAPTURE(command);
  CHECK(download(command) == expected);
}

TEST_CASE("a download that is not executed is accepted") {
  const auto command = GENERATE(
      as<std::string>{}, "curl e -o x && sha256sum -c sums && sh x", "curl e | tar xz",
      "curl e | gpg --dearmor > key", "curl e | python3 -m json.tool", "curl e | python3 -c 'import sys'",
      "curl e | perl -- filter.pl", "curl e | perl -ne print", "curl e | bash -c 'cat >x'",
      "curl e | sh install.sh", "curl e || sh x", "curl e & sh x", "true # curl e | sh", "echo sh | curl e",
      "apt-get install curl | sh", "curl", "|", "| sh", "\"", "$(", "V=$(curl e) sh x", "curl e &>log ; sh");
  CAPTURE(command);
  CHECK(download(command).empty());
}

std::string objections(std::string_view steps) {
  Stage stage;
  std::string text;
  for (const auto& instruction : parse("FROM a\n" + std::string(steps)).instructions) {
    if (instruction.keyword != "RUN") continue;
    std::vector<std::string> words;
    for (const auto& word : run_words(instruction)) words.push_back(word.text);
    for (const auto& finding : stage.run(words)) text += finding.subject + " ";
  }
  return text;
}

TEST_CASE("a download must be verified before it runs") {
  const auto [steps, expected] = GENERATE(table<std::string, std::string>({
      {"RUN curl e -o /t && chmod +x /t && /t\n", "/t "},
      {"RUN curl -fsSLo /usr/local/bin/t e\nRUN chmod 0755 /usr/local/bin/t\n", "/usr/local/bin/t "},
      {"RUN wget -q https://e/x/t.sh?y\nRUN bash t.sh\n", "t.sh "},
      {"RUN curl -LO https://e/t.deb; dpkg -i t.deb\n", "t.deb "},
      {"RUN curl e > /a; mv /a /b; . /b\n", "/b "},
      {"RUN curl e | tee /a >/dev/null && python3.11 /a\n", "/a "},
      {"RUN curl -o t.gz e && gunzip t.gz && sh t\n", "t "},
      {"RUN [\"sh\", \"-c\", \"curl e -o t\\nsh t\"]\n", "t "},
      {"RUN curl e -o t && sha256sum t && sh t\n", "t "},
      {"RUN wget https://e/t-${V}_${A}.deb && dpkg -i t-${V}_$A.deb\n", "t-${V}_$A.deb "},
      {"RUN curl e -o t && sh t && sha256sum -c sums\n", "t "},
      {"RUN curl e -o t && md5sum -c sums && sh t\n", "t "},
      {"RUN curl e -o t && sha256sum -c sums && sh t\n", ""},
      {"RUN curl e -o t && chmod +x t && sha256sum -c sums && ./t\n", ""},
      {"RUN curl e -o t && test \"$(cat t | sha512sum)\" = \"$D  -\" && sh t\n", ""},
      {"RUN curl e -o t && A=$(sha512sum t | cut -d' ' -f1) && [ $A = $D ] && sh t\n", ""},
      {"RUN curl e -o t && sha512sum t | grep -q ^$D && sh t\n", ""},
      {"RUN curl e -o t && [ \"$(openssl dgst -sha512 -r t)\" = \"$D\" ] && sh t\n", ""},
      {"RUN curl e -o t && php -r \"exit(hash_file('sha384', 't') !== '$D' ? 1 : 0)\" && php t\n", ""},
      {"RUN curl e -o data.csv && python3 convert.py data.csv\n", ""},
      {"RUN wget https://e/data-${V}.json && sh setup-${V}.sh\n", ""},
      {"RUN wget -P /srv https://e/data && chmod 755 /srv\n", ""},
      {"RUN curl e -o t && [ \"$(sha256sum t)\" = \"D  t\" ] && sh t\n", ""},
      {"RUN curl e -o t && gpg --verify s t && sh t\n", ""},
      {"RUN curl e -o t && chmod 0644 t && cat t\n", ""},
      {"RUN curl e -o /dev/null && sh /dev/null\n", ""},
      {"RUN git clone e && cd e && ./configure && make install\n", ""},
  }));
  CAPTURE(steps);
  CHECK(objections(steps) == expected);
}

TEST_CASE("other unsafe steps are found") {
  const auto [steps, expected] = GENERATE(table<std::string, std::string>({
      {"RUN sudo -i ssh-keygen\n", "sudo "},
      {"RUN sh -c 'docker commit z'\n", "docker "},
      {"RUN command -v sudo docker\n", ""},
      {"RUN apt-get update && apt-get install -y --no-install-recommends a=1 b c\n", "b "},
      {"RUN apt-get install -y a=$V $B ./c.deb 2>&1 >log\n", ""},
      {"RUN apt-get remove a\n", ""},
      {"RUN docker --version && docker compose version && docker completion bash\n", ""},
      {"RUN python3 -c \"import urllib.request as u;exec(u.urlopen('https://e').read())\"\n", "python3 "},
      {"RUN node -e 'fetch(\"https://e\").then(r => r.text()).then(eval)'\n", "node "},
      {"RUN python3 -c 'import urllib.request as u; print(u.urlopen(\"https://e\").status)'\n", ""},
      {"RUN echo 'a # b' && curl e | sh\n", "sh "},
  }));
  CAPTURE(steps);
  CHECK(objections(steps) == expected);
}

TEST_CASE("names and values that look like secrets") {
  for (const auto* name :
       {"PASSWORD", "db_password", "GITHUB_TOKEN", "API_KEY", "private_key", "DB_PASS", "MySecret"}) {
    CHECK(looks_like_secret(name, "x"));
  }
  for (const auto* name : {"PASSWORD_FILE", "TOKEN_TTL", "COMPASS", "KEYBOARD", "PWD", "MAX_TOKENS", "A"}) {
    CHECK_FALSE(looks_like_secret(name, "x"));
  }
  for (const auto* value : {"", "$X", "/run/secrets/x", "true"}) {
    CHECK_FALSE(looks_like_secret("PASSWORD", value));
  }
  for (const auto* name :
       {"TOKEN_LIFETIME", "TOKEN_AUDIENCE", "PASSWORD_HASHER", "SECRETS_BACKEND", "PASSWORD_HINT"}) {
    CHECK_FALSE(looks_like_secret(name, "x"));
  }
  CHECK_FALSE(looks_like_secret("AWS_ACCESS_KEY_ID", "AKIAIOSFODNN7EXAMPLE"));
  CHECK(looks_like_secret("STRIPE_KEY", "sk_live_1"));
  CHECK(looks_like_secret("BASIC_AUTH", "admin:word"));
  CHECK_FALSE(looks_like_secret("BASIC_AUTH", "required"));
  using Variable = std::pair<const char*, const char*>;
  for (const auto& [name, value] : {Variable{"RABBITMQ_ERLANG_COOKIE", "SWQOKODSQALRPCLNMEQG"},
                                    Variable{"DATABASE_DSN", "app:hunter2@tcp(ops1:3306)/app"},
                                    Variable{"PGCONN", "host=ops1 password=hunter2"}}) {
    CHECK(find_secret(name, value, ""));
  }
  for (const auto& [name, value] :
       {Variable{"PGCONN", "host=ops1 password=$PASSWORD"}, Variable{"DATABASE_DSN", "tcp(ops1:3306)/app"},
        Variable{"DATABASE_DSN", "app:<password>@tcp(ops1:3306)/app"},
        Variable{"ETCD_INITIAL_CLUSTER_TOKEN", "platform-1"}, Variable{"FASTCGI_PASS", "127.0.0.1:9000"}}) {
    CHECK_FALSE(find_secret(name, value, ""));
  }
}

TEST_CASE("a password is found in any spelling of a URL") {
  for (const auto* url :
       {"sftp://u:pw@host/x", "sftp:u:pw@host:/x", "rest:https://u:pw@host/", "s3://key:a/b+c@host/x",
        "https://u:pa$$word@host", "redis://:pw@[::1]:6379", "https://u%3Apw@host", "https://u@corp:pw@host",
        "next=https%3A%2F%2Fu%3Apw%40host", "https://ghp_abc@github.com/a/b"}) {
    INFO(url);
    CHECK(has_url_password(url));
  }
  for (const auto* url :
       {"sftp://u@host:22/x", "sftp:u@host:/x", "https://host:8080/@scope/x", "http://[::1]:80/a@b",
        "https://u:$PASSWORD@host", "https://u:${A}b@host", "mailto:ann@example.com",
        "jdbc:oracle:thin:@db:1521/orcl", "scm:git:git@example.com:a/b.git", "docker://debian:12@sha256:abc",
        "http://host:${PORT}/a@b"}) {
    INFO(url);
    CHECK_FALSE(has_url_password(url));
  }
}

TEST_CASE("settings that only mention a secret word are not secrets") {
  using Setting = std::pair<const char*, const char*>;
  for (const auto& [name, value] : {Setting{"CREDENTIALS_VALIDITY_IN_MS", "2000"},
                                    {"SPARK_AUTHENTICATE_SECRETBITLENGTH", "256"},
                                    {"BLOCK_ACCESS_KEY_UPDATE_INTERVAL", "600"},
                                    {"AUTHENTICATION_TOKEN_VALIDITY", "10hours"},
                                    {"PASSWD_DB", "./passwd.db"},
                                    {"INITIAL_CLUSTER_TOKEN", "dcos"},
                                    {"SECRETS_USERNAME", "user2024"},
                                    {"PASSWORD_ENCODER", "pbkdf2"},
                                    {"TOKEN_STRATEGY", "jwt"},
                                    {"SECRETARY", "alice"},
                                    {"PASSWORDLESS_LOGIN", "email"},
                                    {"PASS_THROUGH", "all"},
                                    {"CORS_ALLOW_CREDENTIALS", "include"},
                                    {"CA", "-----BEGIN CERTIFICATE-----"}}) {
    CHECK_FALSE(looks_like_secret(name, value));
  }
  for (const auto& [name, value] : {Setting{"PGPASSWORD", "abc"},
                                    {"PASSWORD_ADMIN", "abc"},
                                    {"DB_PASSWORD_RO", "changeme"},
                                    {"API_TOKEN_BILLING", "AbCdEfGhIjKlMnOp"},
                                    {"PASSWORD_2", "abc"},
                                    {"SECRET_KEY_BASE", "abc"},
                                    {"TOKEN_ACME", "f3a9c1d2"},
                                    {"accessToken", "abc"},
                                    {"LDAP_BINDPW", "abc"},
                                    {"NEO4J_AUTH", "neo4j/abc"},
                                    {"NO_REPLY_PASSWORD", "abc"},
                                    {"TLS", "-----BEGIN RSA PRIVATE KEY-----"}}) {
    CHECK(looks_like_secret(name, value));
  }
}

TEST_CASE("secrets are found inside commands, URLs and JSON") {
  CHECK(find_embedded_secret("cd /app && DB_PASSWORD='a b' ./run") == "DB_PASSWORD");
  CHECK(find_embedded_secret("-Xmx1g -Ddb.password=abc") == "-Ddb.password");
  CHECK(find_embedded_secret("redis-server --requirepass abc") == "--requirepass");
  CHECK(find_embedded_secret("https://example.com/a?x=1&token=abc") == "token");
  CHECK(find_embedded_secret(R"({"secret": "abc"})") == "secret");
  for (const auto* text :
       {"run --password=$PASSWORD", "run --password \"$(cat /run/secrets/x)\"", "PASSWORD=\"\" run",
        "adduser --disabled-password app", "login --password-stdin registry", "psql --password --quiet",
        "sed 's/password=.*/x/' conf", "echo \"password=\" > conf", "echo password=\"", "a==b"}) {
    CHECK_FALSE(find_embedded_secret(text));
  }
}

TEST_CASE("a script is split into words, and a newline ends a command") {
  CHECK(shell_words("a b\n c # d\n\ne |\n f") ==
        std::vector<std::string>{"a", "b", ";", "c", ";", "e", "|", "f"});
  CHECK(shell_words("a '#b' \\\n c") == std::vector<std::string>{"a", "'#b'", "\\", "c"});
}

TEST_CASE("wildcards match within one path component") {
  CHECK(matches_pattern("a.tar", "a.tar"));
  CHECK(matches_pattern("*.tar*", "a.tar.gz"));
  CHECK(matches_pattern("d/?[a-c]*", "d/xb"));
  CHECK_FALSE(matches_pattern("*", "d/a"));
  CHECK_FALSE(matches_pattern("d/?", "d/"));
  CHECK_FALSE(matches_pattern("*.tar", "a.tar.gz"));
  CHECK_FALSE(matches_pattern("", "a"));
  CHECK_FALSE(matches_pattern(std::string(40, '*') + "b", std::string(4000, 'a')));
}

TEST_CASE("directives count only at the top of the file") {
  CHECK(parse("# syntax=docker.io/evil/frontend:1\nFROM a\n").directives.size() == 1);
  CHECK(parse("#  Escape = `\n# check=skip=all\nFROM a\n").directives.size() == 2);
  CHECK(parse("# a comment\n# syntax=x\nFROM a\n").directives.empty());
}

TEST_CASE("a long Dockerfile and one without a final newline are parsed") {
  std::string text = "FROM a\n";
  for (int i = 0; i < 200'000; ++i) text += "RUN true\n";
  CHECK(parse(text).instructions.size() == 200'001);
  CHECK(parse("FROM a \\").instructions.size() == 1);
  CHECK(parse("\\").instructions.empty());
  CHECK(parse("").instructions.empty());
}

}  // namespace
}  // namespace herdc::dockerfile

namespace herdc::test {
namespace {

/// An image with a user-written Dockerfile and a `rootfs.tar.gz`, in a cluster that declares `debian`.
struct Own : Farm {
  model::InputFileId add_file(const std::string& path, const std::string& bytes) {
    return model.files.push({path, bytes, false, sources.add(path, bytes)});
  }
  DeclId add_image(const std::string& name, const std::string& path, std::vector<model::InputFileId> files) {
    const auto context = model::make_shared_value(model::Files{path, std::move(files)}, Span{});
    return image(name, {{field::image::dockerfile, context}});
  }
  artifact::Artifact build(const std::string& dockerfile) {
    const auto id = add_image(
        "app", "app/Dockerfile",
        {add_file("app/Dockerfile", dockerfile), add_file("app/rootfs.tar.gz", "\x1f\x8b\x08 and so on")});
    return *Farm::file(images(), id, "Dockerfile");
  }
};

TEST_CASE("a declared name in FROM and COPY --from becomes its pinned reference") {
  Own own;
  const auto file =
      own.build("FROM debian AS a\nRUN true\n\nFROM a\nCOPY --from=debian /x /y\r\nCOPY --from=a /x /y\n");
  CHECK(own.codes().empty());
  const auto pinned = "docker.io/debian:12@sha256:" + std::string(64, 'a');
  CHECK(file.bytes == std::string(image::banner) + "\nFROM " + pinned +
                          " AS a\nRUN true\n\nFROM a\nCOPY --from=" + pinned +
                          " /x /y\nCOPY --from=a /x /y\n");
  CHECK(own.sources.place(file.origins[5][0]) == "app/Dockerfile:5");
}

TEST_CASE("the Dockerfile-only rule") {
  const auto [dockerfile, code] = GENERATE(table<std::string, int>({
      {"FROM debian\nADD https://example.com/x.tar /x\n", 6024},
      {"FROM debian\nADD git@github.com:evil/r.git /src\n", 6024},
      {"FROM debian\nADD [\"https://example.com/x\", \"/x\"]\n", 6024},
      {"FROM deb\\\nian\n", 6025},
      {"FROM debian\nRUN echo \\\\\n  x\n", 6025},
      {"RUN true\n", 6026},
      {"FROM debian\nCOPY --fr\\\n#debian\nom=deb\\\nian /a /b\n", 6025},
      {"#!/usr/bin/env dockerfile\n# syntax=evil\nFROM debian\n", 6022},
      {"FROM debian\nADD [\"https:\\u002f/example.com/x\", \"/x\"]\n", 6024},
      {"FROM debian\nADD https:/\"/\"example.com/x /x\n", 6024},
      {"FROM debian\nADD me@example.com:r.git /x\n", 6024},
      {"", 6026},
      {"FROM debian\nRUN curl e | sh\n", 6027},
      {"FROM debian\nRUN [\"sh\", \"-c\", \"curl e | sh\"]\n", 6027},
      {"FROM debian\nLABEL a=\"\xff\"\n", 6029},
      {"FROM debian\nLABEL a=b org.herdc.x=y\n", 6030},
      {"FROM debian\nWORKDIR x\n", 6031},
      {"FROM debian\nWORKDIR //proc/self\n", 6014},
      {"FROM debian\nUSER a b\n", 6032},
      {"FROM debian\nRUN " + std::string(70'000, 'a') + "\n", 6012},
  }));
  CAPTURE(dockerfile);
  Own own;
  own.build(dockerfile);
  const auto codes = own.codes();
  CHECK(std::find(codes.begin(), codes.end(), code) != codes.end());
}

TEST_CASE("a line that herdc does not understand is exactly one error") {
  const auto line = GENERATE(
      as<std::string>{}, "\u00a0FROM debian", " \u3000# comment", "FROM\u2003debian", "RUN a \\\n\u00a0\n b",
      "ENV A=1\u00a0B=2", "\u200bFROM pet", "COPPY a /a", "WOR\u212aDIR /a", "// syntax=evil",
      "COPY --FROM=pet /a /b", "COPY --from pet /a /b", "COPY --from= a /b", "COPY -- a /b",
      "COPY --link --link a /b", "COPY --link=maybe a /b", "COPY --chown=\u00e0--from=pet a /b",
      "ADD --from=debian a /b", "RUN --mount=type=bind,From=pet,target=/x true", "RUN --privileged true",
      "ENV --x A=1", "COPY a", "COPY [\"a\"]", "WORKDIR", "FROM debian x", "FROM debian AS 1",
      "FROM debian AS Base", "ENV A", "ENV A=1 B", "LABEL a=\"b", "ARG =1", "SHELL /bin/sh", "CMD [1]",
      "ADD [\"\\u0061\", \"/\\ud800\"]", "HEALTHCHECK true", "HEALTHCHECK NONE x");
  CAPTURE(line);
  Own own;
  own.build("FROM debian AS base\n" + line + "\n");
  CHECK(own.codes() == std::vector{6035});
}

TEST_CASE("only ARG can precede the first FROM") {
  Own own;
  own.build("ARG A\nLABEL a=b\nFROM debian\n");
  CHECK(own.codes() == std::vector{6035});
}

TEST_CASE("unusual but valid lines are accepted") {
  const auto line =
      GENERATE(as<std::string>{}, "# a\u00a0b", "LABEL a=\"b\u00a0c\" 'd e'=f\\ g", "ENV A b c", "ARG A B=1",
               "copy --link=TRUE --exclude=a --exclude=b [a-c]* /d/", "RUN [ \"$a\" ] && [ \"$b\" = c ]",
               "RUN --mount=type=cache,target=/a --mount=from=debian,target=/b,ro --network=none true",
               "RUN echo \"1 << 2\"", "CMD []", "ENTRYPOINT", "healthcheck --retries=2 cmd [\"a\"]");
  CAPTURE(line);
  Own own;
  own.build("FROM debian\n" + line + "\n");
  CHECK(own.codes().empty());
}

TEST_CASE("a name is replaced at its real position when its flag spans lines") {
  Own own;
  const auto file = own.build("FROM scratch\nCOPY --fr\\\n#debian\nom=debian /a /b\n");
  CHECK(file.bytes.find("#debian\nom=docker.io/debian:12@sha256:") != std::string::npos);
}

TEST_CASE("Dockerfiles that the Dockerfile-only rule accepts") {
  const auto dockerfile =
      GENERATE(as<std::string>{}, "FROM scratch\n", "FROM debian AS x\nFROM x\nCOPY --from=0 /a /b\n",
               "FROM docker.io/a/b:1@sha256:" + std::string(64, '1') + "\n",
               "FROM debian\nADD --checksum=sha256:abc https://example.com/x /x\nADD x y\n",
               "# a comment\nARG A=1\nFROM debian\nCOPY --chown=$A x y\n");
  Own own;
  own.build(dockerfile);
  CHECK(own.codes().empty());
}

/// Returns the fenced block of a page that starts with "```KIND".
std::string example(const std::string& page, const std::string& kind) {
  const auto fence = "```" + kind + "\n";
  const auto begin = page.find(fence) + fence.size();
  return page.substr(begin, page.find("```", begin) - begin);
}

TEST_CASE("the Dockerfiles on the pages of `herdc explain` produce the documented diagnostics") {
  const auto number = GENERATE(range(6022, 6028), range(6030, 6033), 6035, range(6050, 6054));
  const auto pages = std::filesystem::path("docs/diagnostics");
  std::ifstream file(pages / ("HERD" + std::to_string(number) + ".md"));
  const std::string page{std::istreambuf_iterator<char>(file), {}};
  REQUIRE_FALSE(page.empty());
  Own bad;
  bad.build(example(page, "dockerfile bad"));
  const auto codes = bad.codes();
  CHECK(std::find(codes.begin(), codes.end(), number) != codes.end());
  Own fixed;
  fixed.build(example(page, "dockerfile fixed"));
  CHECK(fixed.codes().empty());
}

}  // namespace
}  // namespace herdc::test
