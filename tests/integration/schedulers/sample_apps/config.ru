text = "branch #{File.read('BRANCH').chomp}, environment #{ENV['RACK_ENV']}, user #{Process.uid}"
run ->(_request) { [200, { "content-type" => "text/plain" }, [text]] }
