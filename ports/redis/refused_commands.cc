// The commands of Redis that the port refuses by name, each with the reason.
#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>

#include "ports/redis/command_groups.h"

namespace ringkv {
namespace {

struct RefusedGroup {
  std::string_view names;  // separated by spaces
  std::string_view reason;
};

constexpr std::array kRefusedGroups = {
    RefusedGroup{"smove copy", "use a script with both keys in a consistent bucket"},
    RefusedGroup{"move swapdb", "a command can change only the selected bucket"},
    RefusedGroup{"fcall fcall_ro function|load function|delete function|list function|dump function|restore "
                 "function|kill function|stats",
                 "ringkv has no functions; EVAL runs a script"},
    RefusedGroup{"script|debug", "ringkv has no debugger for scripts"},
    RefusedGroup{"ssubscribe sunsubscribe publish spublish "
                 "pubsub monitor client|tracking client|caching",
                 "ringkv has no publish and subscribe"},
    RefusedGroup{"lpush rpush lpushx rpushx lpop rpop blpop brpop lmpop blmpop lmove blmove rpoplpush "
                 "brpoplpush lrange lindex linsert llen lpos lrem lset ltrim sort sort_ro",
                 "ringkv has no lists, and is not a queue"},
    RefusedGroup{"zadd zcard zcount zdiff zdiffstore zincrby zinter zintercard zinterstore zlexcount zmpop "
                 "bzmpop zmscore zpopmax zpopmin bzpopmax bzpopmin zrandmember zrange zrangebylex "
                 "zrangebyscore zrangestore zrank zrem zremrangebylex zremrangebyrank zremrangebyscore "
                 "zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan zscore zunion zunionstore geoadd "
                 "geodist geohash geopos georadius georadius_ro georadiusbymember georadiusbymember_ro "
                 "geosearch geosearchstore",
                 "ringkv has no sorted sets"},
    RefusedGroup{"xack xadd xautoclaim xclaim xdel xgroup xinfo xlen xpending xrange xread xreadgroup "
                 "xrevrange xsetid xtrim",
                 "ringkv has no streams, and is not a queue"},
    RefusedGroup{"sdiff sdiffstore sinter sintercard sinterstore sunion sunionstore",
                 "ringkv has no set algebra; read the sets with SMEMBERS"},
    RefusedGroup{"setbit getbit bitcount bitfield bitfield_ro bitop bitpos pfadd pfcount pfmerge",
                 "ringkv has no operations on bits, because they don't merge"},
    RefusedGroup{"config|set config|rewrite config|resetstat",
                 "a node's settings are the flags of kvnode, and a bucket's are set with kvctl"},
    RefusedGroup{"wait", "every write is answered after the bucket's write quorum has it"},
    RefusedGroup{"cluster asking readonly readwrite replicaof slaveof failover",
                 "every node serves all keys; connect as to a standalone server"},
};

}  // namespace

RespCommands resp_refused_commands() {
  RespCommands commands;
  for (const RefusedGroup& group : kRefusedGroups) {
    for (size_t begin = 0; begin < group.names.size();) {
      const size_t end = std::min(group.names.find(' ', begin), group.names.size());
      commands.push_back(
          {group.names.substr(begin, end - begin), -1, kRespNoKey, kRespNoFlags, RespRefusal{group.reason}});
      begin = end + 1;
    }
  }
  return commands;
}

}  // namespace ringkv
