# Uses Rails' cache store and Ruby's redis against a Redis port: rails_cache.rb URL.
require "active_support"
require "active_support/cache"
require "active_support/core_ext/numeric/time"
require "redis"

def expect(expected, actual)
  raise "expected #{expected.inspect}, got #{actual.inspect}" unless expected == actual
end

# By default the store hides errors, and gives up after a second.
cache = ActiveSupport::Cache.lookup_store(:redis_cache_store, url: ARGV[0], read_timeout: 60, write_timeout: 60,
                                          connect_timeout: 60, error_handler: ->(exception:, **) { raise exception })
expect "Ada", cache.fetch("user", expires_in: 5000) { "Ada" }
expect "Ada", cache.fetch("user") { "Grace" }
expect false, cache.write("user", "Grace", unless_exist: true, expires_in: 5000)
cache.write_multi({ "a" => 1, "b" => [2] })
expect({ "a" => 1, "b" => [2] }, cache.read_multi("a", "b", "c"))
expect 5, cache.increment("hits", 5, expires_in: 5000)
expect 3, cache.decrement("hits", 2)
expect true, cache.redis.ttl("hits").between?(1, 5001)
cache.delete_matched("[ab]")
expect [false, true], [cache.exist?("a"), cache.exist?("user")]
cache.clear
expect nil, cache.read("user")

# The commands of redis-store.
redis = Redis.new(url: ARGV[0], timeout: 60)
expect "OK", redis.setex("session", 5000, "data")
expect [true, true], redis.multi { |queue| queue.setnx("once", "1"); queue.expire("once", 5000) }
puts "done"
