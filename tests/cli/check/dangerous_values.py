"""Dangerous values are errors in every notation, unless they are suppressed with a reason."""
from herdc import Case, main

AGENTS = """
service masters {{
  image = debian, on = ops, memory = 64MiB, cpus = 0.1
  output zk = "zk://ops1:2181/mesos"
}}
slaves cattle {{
  hosts = "cow[1..2]", masters = masters
  allow HERD6220 because "Mesos is preinstalled"
  flags {{ {} }}
  ALLOW
}}
"""
APP = 'app one {{\n  image = debian, args = ["serve"], cpus = 1, memory = 64MiB\n  {}\n  ALLOW\n}}\n'
VOLUME = 'marathon {{ container {{ volumes = [{{ container_path = "/x", host_path = "{}", mode = "RW" }}] }} }}'


class DangerousValues(Case):
    def assert_refused(self, code, source):
        with self.subTest(source):
            self.cluster(more=source.replace("ALLOW", ""))
            self.assert_one(self.herdc("check"), code)
            self.assert_accepted(source.replace("ALLOW", f'allow {code} because "a test"'))

    def assert_accepted(self, source):
        self.cluster(more=source.replace("ALLOW", ""))
        self.assert_code(self.herdc("check", "--error-on=warning"), 0)

    def test_directories_of_agents(self):
        for path in "/", "//", "/etc/", "/./usr", "/var//lib", "/srv/../etc", "/tmp", "/home", "/var/lib/docker/mesos":
            self.assert_refused("HERD3033", AGENTS.format(f'work_dir = "{path}"'))
        for flag in "runtime_dir", "fetcher_cache_dir", "docker_store_dir", "appc_store_dir":
            self.assert_refused("HERD3033", AGENTS.format(f'{flag} = "/var/run"'))
        self.assert_refused("HERD3033", AGENTS.format('work_dir = if host.number == 2 then "/" else "/srv/mesos"'))
        self.assert_refused("HERD3033", 'let root = "/"\n' + AGENTS.format("work_dir = root"))
        self.assert_accepted(AGENTS.format('work_dir = "/var/lib/mesos", runtime_dir = "/var/run/mesos", '
                                           'fetcher_cache_dir = "/tmp/mesos/fetch", '
                                           'launcher_dir = "/usr/libexec/mesos"'))

    def test_raw_volumes(self):
        for path in "//etc", "/var/", "/./run/docker.sock", "/var/lib/containerd":
            self.assert_refused("HERD6355", APP.format(VOLUME.format(path)))

    def test_another_image_for_a_server_on_the_network_of_the_host(self):
        vip = """service site {{ image = debian, on = ops, memory = 64MiB, cpus = 0.1, ports {{ http = 8080 }} }}
proxy edge {{
  on = ops, route "www.example.com" {{ to = site.ports.http }}
  vip {{ address = "10.0.0.99", image = {} }}
  ALLOW
}}
"""
        self.assert_refused("HERD4110", vip.format("debian"))
        self.assert_refused("HERD4110", "let own = debian\n" + vip.format("own"))
        self.cluster(more='network lan { subnet = "10.0.0.0/16" }\ndns names { on = ops, image = debian }\n')
        self.assertIn("[HERD4110]: `names` uses host networking", self.herdc("check").err)

    def test_a_password_in_the_url_of_a_backup(self):
        source = """secret key {{ file = "/etc/herd/secrets/key" }}
group offsite from std.backup.destination {{ url = "{}", key = key, credentials = key, known_hosts = "store key" }}
"""
        for url in "sftp://ann:hunter2@store/backups", "sftp://ann%3Ahunter2@store/backups", "s3://id:a/b@store/bucket":
            self.cluster(more=source.format(url))
            self.assert_one(self.herdc("check"), "HERD4020")
        self.cluster(more=source.format("sftp://ann@store:2222/backups"))
        self.assert_code(self.herdc("check"), 0)

    def test_attributes(self):
        for value in "007", "1.10", "1e5", "-inf", "[1-5]":
            self.assert_refused("HERD6212", AGENTS.format(f'attributes {{ rack = "{value}" }}'))
            self.assert_refused("HERD6212", AGENTS.format(f'attributes = "zone:a;rack:{value}"'))
        self.assert_refused("HERD6212", 'let own = { rack = "1" }\n' + AGENTS.format("attributes = own"))
        self.assert_accepted(AGENTS.format('attributes { level = 12, a = "1.2.3", b = "1-5", c = "0xford" }'))

    def test_haproxy_labels(self):
        for labels in 'labels { HAPROXY_0_VHOST = "a\\nb" }', 'labels { HAPROXY_GROUP = "a\\u{d}b" }':
            for place in "{}", "ports {{ http = {{ listen = 80, {} }} }}", \
                    "marathon {{ container {{ port_mappings = [{{ container_port = 80, {} }}] }} }}":
                self.assert_refused("HERD6358", APP.format(place.format(labels.replace("labels", "labels ="))))
        self.assert_refused("HERD6358", 'let own = { HAPROXY_GROUP = "a\\nb" }\n' + APP.format("labels = own"))
        self.assert_accepted(APP.format('labels { HAPROXY_0_VHOST = "a,b", NOTES = "a\\nb" }'))


main()
