#!/usr/bin/env ruby
# Responds to each connection with its command-line arguments.
require "socket"

Signal.trap("TERM") { exit }
server = TCPServer.new("0.0.0.0", 8080)
loop do
  client = server.accept
  client.write(ARGV.join(" ") + "\n")
  client.close
end
