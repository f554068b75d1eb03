# Usage: sentinel.rb PORT… This is the driver of failover_test.py for redis-rb.
require "redis"

token = ENV["TOKEN"]
login = token ? { password: token, ssl: true, ssl_params: { ca_file: ENV["CA_FILE"] } } : {}
sentinels = ARGV.map { |port| { host: "127.0.0.1", port: port.to_i, password: token } }
client = Redis.new(host: "ringkv", sentinels: sentinels, id: "bucket=names", timeout: 6, **login)
$stdout.sync = true
$stdin.each_line(chomp: true) do |key|
  puts client.incr(key)
rescue StandardError => error
  puts error.message.dump
end
