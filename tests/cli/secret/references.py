"""A secret is accepted only in fields intended for secrets, and its value never appears in any output."""
import os
import re
import shutil
import subprocess

from herdc import Case, main, reference

STRIDE = int(os.environ.get("STRIDE", "1"))  # tries only every Nth of the fields that take no secret
HEAD = """\
cluster demo { domain = "example.com", registry = "registry.example.com:5000" }
machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)" }
secret sec { file = "/FILE" }
secret mar { marathon = "web/token" }
"""

# A complete block of each kind. FIELD is the placeholder for the field under test.
SERVICE = "on = ops, memory = 64MiB, cpus = 0.1, args = [\"sleep\"], image = std.debian.image"
APP = "cmd = \"serve\", cpus = 0.1, memory = 64MiB"
BLOCKS = {
    "cluster": None,  # the field is added to the cluster in HEAD below
    "machines": 'machines more {{ hosts = "more1", address = "10.0.1.1", {field} }}',
    "slaves": 'slaves cattle {{ hosts = "cow1", masters = ms, {field} }}\nservice ms {{ ' + SERVICE
              + ', output zk = "zk://10.0.0.1:2181/mesos" }}',
    "base": 'base bb {{ repository = "docker.io/library/debian", tag = "x", {field} }}',
    "image": "image ii {{ base = std.debian.base, {field} }}",
    "volume": 'volume vv {{ host_path = "/srv/v", {field} }}',
    "service": "service xx {{ " + SERVICE + ", {field} }}",
    "job": 'job xx {{ on = "ops1", args = ["true"], image = std.debian.image, {field} }}',
    "app": "app xx {{ " + APP + ", {field} }}",
    "proxy": 'proxy xx {{ on = ops, {field}\nroute "a.example.com" {{ servers = ["10.0.9.9:80"] }} }}',
    "network": 'network lan {{ subnet = "10.0.0.0/16", {field} }}',
    **{kind: kind + ' xx {{ on = ops, {field} }}\nnetwork lan {{ subnet = "10.0.0.0/16" }}'
       for kind in ("dns", "dhcp", "pxe")},
    "kubernetes": 'kubernetes kk {{ context = "c", namespace = "n", {field} }}',
    "secret": 'secret tt {{ file = "/etc/herd/secrets/t", {field} }}',
    "policy": None,
    "test": 'test "t" {{ {field} }}',
}
# For each record: its owner, and the syntax that embeds it in the owner's block.
RECORDS = {
    "targets": ("cluster", "targets {{ {field} }}"),
    "encryption": ("cluster", "encryption {{ {field} }}"),
    "login": ("cluster", 'login "ghcr.io" {{ username = "ci", {field} }}'),
    "apt_package": ("slaves", "package {{ {field} }}"),
    "step": ("image", 'steps = [{{ run = "true", {field} }}]'),
    "port": ("service", "ports {{ http = {{ listen = 80, {field} }} }}"),
    "mount": ("service", 'mounts {{ "/data" = {{ {field} }} }}'),
    "health": ("service", 'health {{ command = ["true"], {field} }}'),
    "ulimits": ("service", "ulimits {{ {field} }}"),
    "count_ulimit": ("service", "ulimits {{ nofile = {{ {field} }} }}"),
    "size_ulimit": ("service", "ulimits {{ core = {{ {field} }} }}"),
    "device": ("service", "devices = [{{ {field} }}]"),
    "gpus": ("service", "gpus {{ {field} }}"),
    "settings_env": ("image", "settings_env {{ {field} }}"),
    "safeguard": ("image", "safeguards {{ Y {{ {field} }} }}"),
    "capabilities": ("service", "capabilities {{ {field} }}"),
    "tmpfs": ("service", 'tmpfs {{ "/tmp" = {{ {field} }} }}'),
    "config": ("service", 'config {{ files = ["x"], to = "/etc/x", {field} }}'),
    "leader_check": ("service", 'leader_check {{ command = ["true"], {field} }}'),
    "check": ("service", 'drift_check {{ command = ["true"], {field} }}'),
    "ensemble": ("service", "ensemble {{ {field} }}"),
    "alerts": ("service", "alerts {{ {field} }}"),
    "log": ("service", "log {{ {field} }}"),
    "app_health": ("app", 'health {{ {field} }}'),
    "app_readiness": ("app", "readiness {{ {field} }}"),
    "app_fetch": ("app", "fetch = [{{ {field} }}]"),
    "external_volume": ("volume", "external {{ {field} }}"),
    "previous_data": ("volume", "previous {{ {field} }}"),
    "service_upgrade": ("service", "upgrade {{ {field} }}"),
    "upgrade": ("app", "upgrade {{ {field} }}"),
    "route": ("proxy",
              'route "b.example.com" {{ servers = ["10.0.9.9:80"], allow HERD6411 because "a test", {field} }}'),
    "route_target": ("proxy", 'route "b.example.com" {{ targets = [{{ {field} }}] }}'),
    "redirect": ("proxy", 'route "b.example.com" {{ redirect {{ {field} }} }}'),
    "route_timeouts": ("route", "timeouts {{ {field} }}"),
    "maintenance": ("route", "maintenance {{ {field} }}"),
    "hsts": ("route", "hsts {{ {field} }}"),
    "backend_tls": ("route", "backend_tls {{ {field} }}"),
    "rate_limit": ("route", "rate_limit {{ {field} }}"),
    "service_ports": ("proxy", "service_ports {{ {field} }}"),
    "acme": ("tls", "acme {{ {field} }}"),
    "stats": ("proxy", "stats {{ {field} }}"),
    "haproxy_lines": ("proxy", "haproxy {{ {field} }}"),
    "tls": ("proxy", "tls {{ {field} }}"),
    "vip": ("proxy", "vip {{ {field} }}"),
    "vault": ("secret", "vault {{ {field} }}"),
    "ssh": ("machines", "ssh {{ {field} }}"),
    "disk": ("machines", 'disk "/" {{ {field} }}'),
    "drive": ("disk", "device {{ {field} }}"),
    "container_network": ("cluster", "networks {{ back {{ {field} }} }}"),
    "address_range": ("network", "dynamic {{ {field} }}"),
    "dns_record": ("dns", 'record "a" {{ {field} }}'),
    "mx_record": ("dns_record", "mx = [{{ {field} }}]"),
    "srv_record": ("dns_record", "srv = [{{ {field} }}]"),
    "placement": ("app", "placement {{ {field} }}"),
    "nomad_fields": ("app", "nomad {{ {field} }}"),
    "kubernetes_fields": ("app", "kubernetes {{ {field} }}"),
    "ingress": ("app", "ingress = [{{ {field} }}]"),
    "port_range": ("kubernetes", "node_ports {{ {field} }}"),
    "bind_lines": ("dns", "bind {{ {field} }}"),
}
TAKEN = {("slaves", "secrets"), ("slaves", "env"),
         ("service", "secrets"), ("service", "env"), ("route", "auth"), ("tls", "certificates")}
TAKEN |= {("job", "secrets"), ("job", "env"), ("route", "backend_tls"), ("backend_tls", "ca"),
          ("proxy", "marathon_credentials"), ("haproxy_lines", "secrets")}
TAKEN_FROM_MARATHON = {("app", "env")}

EXPRESSIONS = [
    'sec == sec', 'sec != sec', 'sec < sec', 'sec in [sec]', '[sec] == [sec]', '{ a = sec } == { a = sec }',
    'sec + 1', '-sec', 'not sec', 'sec and true', 'if sec then 1 else 2', 'upper("\\(sec)")',
    'sec["file"]', 'count(sec)', 'split(join([sec], ""), "")', 'split(sec, "")', 'upper(sec)', 'contains(sec, "a")',
    'distinct([sec])', 'sort([sec])', 'sum([sec])', 'min([sec])', 'max(sec, sec)', 'floor(sec)', 'any([sec])',
    'all([sec])', 'keys(sec)', 'values(sec)', 'get(sec, "a", 1)', 'merge(sec, sec)', 'flatten([sec])', 'quorum(sec)',
    'mib(sec)', 'seconds(sec)', 'yaml(sec)', 'csv(sec)', 'json(sec)', 'cidr_host(sec, 1)', 'replace(sec, "a", "b")',
    'pad(sec, 3)', 'starts_with(sec, "a")', 'template(sec)', 'count(to_yaml([sec]))', 'to_json({ a = sec }) == ""',
    'url_encode(sec) < "a"', 'concat(sec, sec)', '[for e in sec: e]', '[for e in [sec] if e == sec: 1]',
    '{ for e in [sec]: e = 1 }',
]


def fields():
    """Lists (owner, name, type) for each field in the schema."""
    table = reference()
    return [(owner, name, field["type"]) for owner, block in (table["kinds"] | table["records"]).items()
            for name, field in block["fields"].items()]


def written(name, kind, value):
    if kind.startswith("map("):
        key = {"path": '"/x"', "domain": '"x.example.com"', "string": "x",
               "sysctl_name": '"kernel.sem"'}.get(kind[4:].split(",")[0], "X")
        return f"{name} {{ {key} = {value} }}" if "route" not in kind else f"route {key} {{ to = {value} }}"
    return f"{name} = [{value}]" if kind.startswith("list(") else f"{name} = {value}"


class Secrets(Case):
    def check(self, text, *words):
        self.write("cluster.herd", text)
        self.lock()
        return self.herdc("check", *words)

    def program(self, owner, field):
        while owner in RECORDS:
            owner, form = RECORDS[owner]
            field = form.format(field=field)
        if owner == "cluster":
            return HEAD.replace(" }", ", " + field + " }", 1)
        # Do not duplicate a field that the block already has.
        name = re.match(r"\w+", field)[0]
        block = re.sub(rf"(?<=[{{ ]){name} = (\"[^\"]*\"|\[[^\]]*\]|[^,}}\[]+), ", "", BLOCKS[owner])
        return HEAD + block.format(field=field) + "\n"

    def test_every_field(self):
        count = 0
        for number, (owner, name, kind) in enumerate(fields()):
            if owner in BLOCKS and BLOCKS[owner] is None and owner != "cluster":
                continue
            if number % STRIDE != 0 and (owner, name) not in TAKEN | TAKEN_FROM_MARATHON:
                continue
            for secret in "sec", "mar":
                with self.subTest(f"{owner}.{name} = {secret}"):
                    text = self.program(owner, written(name, kind, secret))
                    result = self.check(text)
                    takes = TAKEN if secret == "sec" else TAKEN_FROM_MARATHON
                    self.assert_code(result, 0 if (owner, name) in takes else 1)
                    count += 1
        self.assertGreater(count, 200 // STRIDE)

    def test_every_operator_and_function(self):
        for expression in EXPRESSIONS:
            with self.subTest(expression):
                result = self.check(HEAD + f"let x = {expression}\n")
                self.assert_code(result, 1)
                self.assertEqual(result.err.count("error["), 1, result.err)

    def test_every_function_is_tried(self):
        names = set(reference()["functions"])
        tried = set(re.findall(r"(\w+)\(", " ".join(EXPRESSIONS)))
        alike = {"lower", "ends_with", "div", "mod", "ceil"}  # like upper, starts_with and floor
        special = {"exists", "at", "unordered", "artifact"}  # return their input or inspect names
        self.assertEqual(names - tried - alike - special, set())

    def test_it_may_be_handed_on(self):
        self.assert_code(self.check(HEAD + """
param given : secret = sec
component service reader {
  param token : secret
  on = ops, memory = 64MiB, cpus = 0.1, args = ["sleep"], image = std.debian.image
  secrets = [token]
}
let list = [sec, given]
service xx from reader { token = if true then list[0] else given }
"""), 0)

    def test_no_output(self):
        result = self.check(HEAD + "component service cc { output oo = sec }\nservice xx from cc { " + SERVICE + " }\n")
        self.assert_code(result, 1)
        self.assertEqual(result.err.count("error["), 1, result.err)

    def test_nothing_depends_on_the_value(self):
        """Two secret values produce identical generated files, output, manifest, lock file and dumps."""
        said = []
        holder = self.write("holder/value", "")
        for value in "first-value-of-the-secret", "second, a longer one\n" * 50:
            holder.write_text(value)
            shutil.rmtree(self.directory / "generated", ignore_errors=True)
            self.write("cluster.herd", HEAD.replace("/FILE", str(holder)) + f"""
service xx {{ {SERVICE}, secrets = [sec] }}
app yy {{ {APP}, env {{ TOKEN = mar }} }}
proxy edge {{
  on = ops
  route "a.example.com" {{ servers = ["10.0.9.9:80"], auth = sec }}
  tls {{ certificates = [sec] }}
}}
test "t" {{ require contains(artifact("core/xx.sh").text, "secret") }}
""")
            self.lock()
            results = [self.herdc("build"), self.herdc("test"), self.herdc("test", "--format", "junit"),
                       self.herdc("check", "--print=layers", "xx.secrets")]
            for phase in "ast", "program", "model", "graph", "artifacts":
                results.append(self.herdc("check", f"--print={phase}"))
            for result in results:
                self.assert_code(result, 0)
            tree = {str(path.relative_to(self.directory)): path.read_bytes()
                    for path in sorted(self.directory.rglob("*")) if path.is_file() and path != holder}
            said.append(([(r.out, r.err) for r in results], tree))
            self.assertNotIn(value.encode(), b"".join(tree.values()))
        self.assertEqual(said[0], said[1])

    def test_delivered_secrets(self):
        """Services and proxies accept every source. The vault is not copied, and each host gets its own secret."""
        self.write("secrets.env", "$ANSIBLE_VAULT;1.1;AES256\n6231336539666234\n")
        self.write("cluster.herd", HEAD + f"""
secret one {{ from_env = "ONE" }}
secret two {{ vault = "secrets.env" }}
secret three {{ command = ["pass", "show", "three"] }}
service xx {{ {SERVICE}, env {{ A = sec, B = if host.number == 1 then one else two }} }}
proxy edge {{
  on = ops
  route "a.example.com" {{ servers = ["10.0.9.9:80"], auth = one }}
  tls {{ certificates = [two, three] }}
}}
""")
        self.lock()
        self.assert_code(self.herdc("build"), 0)
        generated = self.directory / "generated"
        self.assertFalse(
            [path for path in generated.rglob("*") if path.is_file() and b"6231336539666234" in path.read_bytes()])
        # Replace the last line, which runs the script.
        script = (generated / "demo/core/xx.sh").read_text().replace('service_main "$@"', """
for name in "${hosts[@]}"; do at_host "$name"; definition; echo "${secret_env[*]} ${secret_env_files[0]}"; done""")
        path = self.write("generated/demo/core/show.sh", script)
        self.assertEqual(subprocess.check_output(["bash", path], text=True).splitlines(),
                         ["A=sec B=one /FILE", "A=sec B=two /FILE", "A=sec B=two /FILE"])
        graph = self.herdc("graph", "--all", "--format", "dot").out
        user, secret = (re.search(rf'(\w+) \[label=<<b>{name}</b>', graph)[1] for name in ("xx", "two"))
        self.assertIn(f"{user} -> {secret} ", graph)

    def test_the_file_is_not_opened(self):
        holder = self.write("holder/value", "x")
        self.write("cluster.herd",
                   HEAD.replace("/FILE", str(holder)) + f"service xx {{ {SERVICE}, secrets = [sec] }}\n")
        self.lock()
        trace = self.directory / "trace"
        strace = f'strace -f -e trace=%file -o {trace} "$@"'
        result = self.herdc("build", shell=f"ASAN_OPTIONS=$ASAN_OPTIONS:detect_leaks=0 {strace}")  # LSan traces, too
        self.assert_code(result, 0)
        self.assertNotIn("holder/value", trace.read_text())
        self.assertIn("cluster.herd", trace.read_text())


main()
