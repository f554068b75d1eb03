<?php
// Uses one PHP library that sends scripts: script_clients.php FUNCTION PORT DATABASE COUNT.
// It prints "ready", and waits for the end of its input so that several processes can begin together.
// Then it calls the function COUNT times, and prints the results as JSON.

require 'Illuminate/Cache/autoload.php';

use Illuminate\Cache\{RateLimiter, RedisStore, Repository};
use Illuminate\Redis\RedisManager;

const HOUR_S = 3600;

[, $function, $port, $database, $count] = $argv;
$redis = new RedisManager(null, 'phpredis', ['default' => ['host' => '127.0.0.1'] + compact('port', 'database')]);
$cache = new Repository(new RedisStore($redis));

// Returns the number of this hit, and whether the limiter refuses the next request.
function laravel_limiter()
{
    global $cache;
    $limiter = new RateLimiter($cache);
    return [$limiter->hit('ada', HOUR_S), $limiter->tooManyAttempts('ada', 60)];
}

function laravel_throttle()
{
    global $redis;
    return $redis->throttle('ada')->allow(60)->every(HOUR_S)->block(0)->then(fn () => true, fn () => false);
}

// Returns how many users were inside the funnel.
function laravel_funnel()
{
    global $redis;
    return $redis->funnel('job')->limit(2)->releaseAfter(HOUR_S)->block(HOUR_S)->then(function () use ($redis) {
        $inside = $redis->incr('inside');
        usleep(10000);
        $redis->decr('inside');
        return $inside;
    });
}

// Returns how often it could enter the funnel without leaving it.
function laravel_nested_funnel()
{
    global $redis;
    return $redis->funnel('job')->limit(2)->block(0)->then(fn () => 1 + laravel_nested_funnel(), fn () => 0);
}

function laravel_lock()
{
    global $cache;
    return $cache->lock('job', HOUR_S)->betweenBlockedAttemptsSleepFor(20)->block(HOUR_S, function () use ($cache) {
        $count = $cache->get('count', 0) + 1;
        $cache->forever('count', $count);
        return $count;
    });
}

function locked_session()
{
    session_id('ada');
    session_start();
    $count = $_SESSION['count'] = ($_SESSION['count'] ?? 0) + 1;
    session_write_close();
    return $count;
}

foreach ([
    'session.save_handler' => 'redis',
    'session.save_path' => "tcp://127.0.0.1:$port?database=$database",
    'redis.session.locking_enabled' => 1,
    'redis.session.lock_retries' => -1,
    'redis.session.lock_wait_time' => 20000,
] as $setting => $value) {
    ini_set($setting, $value);
}
// phpredis reports a lock that it could not take or release only with a notice or a warning.
set_error_handler(fn ($level, $message) => throw new ErrorException($message), E_WARNING | E_NOTICE);

// After an `echo`, PHP would refuse to start a session.
fwrite(STDOUT, "ready\n");
stream_get_contents(STDIN);
fwrite(STDOUT, json_encode(array_map(fn () => $function(), range(1, $count))));
