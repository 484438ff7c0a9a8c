require "yaml"

text = "branch #{File.read('BRANCH').chomp}, environment #{ENV['RACK_ENV']}, user #{Process.uid}"

# The test has no gem `pg`. psql passes the URL and PGPASSWORD to the same library.
query = ["psql", "-XAtq", "--command=select text from notes"]
pages = {
  "/" => -> { text },
  "/row" => -> { IO.popen([*query, ENV["DATABASE_URL"]], err: %i[child out], &:read) },
  "/site" => -> { YAML.load_file("/etc/web/settings.yml")["site"] },
}
run ->(request) { [200, { "content-type" => "text/plain" }, [pages.fetch(request["PATH_INFO"]).call]] }
