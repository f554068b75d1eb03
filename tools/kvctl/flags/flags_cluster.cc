#include <algorithm>
#include <string>

#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/kvctl/flags/verb_flags.h"

namespace ringkv::tools {
namespace {

constexpr const char* kBucketScopeHelp =
    "Which replicas count for --r and --w: those of all sites (global), or only those of the client's site "
    "(local). In a local bucket, \"all\" means the copies of the smallest site. A consistent bucket is "
    "always global. After the first local bucket, the cluster can't be "
    "downgraded to release 0.2.0";

template <class Bytes>
void add_max_size(CLI::App& command, Bytes& max_bytes) {
  const auto take = [&max_bytes](const std::string& text) {
    const Result<uint64_t> bytes = parse_size(text == "none" ? "0" : text);
    if (!bytes.ok()) throw CLI::ValidationError("--max-size", bytes.status().message());
    if (*bytes == 0 && text != "none")
      throw CLI::ValidationError("--max-size", "give a size above 0, or none for no limit");
    max_bytes = *bytes;
  };
  command
      .add_option_function<std::string>(
          "--max-size", take,
          "Refuse new data once one copy of the keys and values has about this size, such as 10GiB. Deletes "
          "always work. After the first limit, the cluster can't be downgraded to release 0.3.0")
      ->type_name("SIZE|none");
}

// "100" milliseconds, or a duration with its unit.
std::chrono::milliseconds delay_of(const std::string& text) {
  const bool bare = !text.empty() && text.find_first_not_of("0123456789") == std::string::npos;
  const Result<std::chrono::milliseconds> delay = parse_duration(bare ? text + "ms" : text);
  if (!delay.ok()) throw CLI::ValidationError("MS", "'" + escaped(text) + "' isn't a number of milliseconds");
  return *delay;
}

// "+5", "-2.5", "0": seconds; or a duration with its unit, "-10d".
std::chrono::milliseconds offset_of(const std::string& text) {
  const bool negative = text.starts_with('-');
  const std::string size = text.substr(negative || text.starts_with('+') ? 1 : 0);
  const bool bare = !size.empty() && size.find_first_not_of("0123456789.") == std::string::npos;
  const Result<std::chrono::milliseconds> offset = parse_duration(bare ? size + "s" : size);
  if (!offset.ok())
    throw CLI::ValidationError("SECONDS", "'" + escaped(text) + "' isn't a number of seconds, like +5 or -5");
  return negative ? -*offset : *offset;
}

std::string separator_of_flag(const std::string& text) {
  std::string separator = unescaped(as_typed(text));
  if (separator.size() != 1) {
    throw CLI::ValidationError("--separator", display_key(separator) + " has " +
                                                  std::to_string(separator.size()) +
                                                  " bytes; give exactly one, such as / or : or \\x00");
  }
  return separator;
}

}  // namespace

void CommandLine::add_inspection() {
  CLI::App& local = verb(app_, "local-get",
                         "Show one node's copy of a key\n"
                         "No other replica is asked.",
                         "kvctl local-get n1 greeting --json");
  add_words(local, {{"NODE", "The member's name"}, key_word()});
  when_given(local, [this, &local]() -> Verb {
    const auto typed = words(local);
    return LocalGetVerb{typed[0], typed[1]};
  });

  CLI::App& explain = verb(app_, "explain", "Show a key's owners and the versions that each one holds",
                           "kvctl explain greeting");
  add_words(explain, {key_word()});
  when_given(explain, [this, &explain]() -> Verb { return ExplainVerb{words(explain)[0]}; });

  CLI::App& status = verb(
      app_, "status",
      "Show the cluster's health and the state of each member\n"
      "With more than 12 members, it shows a line for each rack and only the members that need attention.",
      "kvctl status -v");
  status.add_flag("--all", status_.all, "List every member, also in a large cluster");
  status.add_flag(
      "-v", status_.verbose,
      "Also show hint sizes, clocks, partitions still to be fetched, epochs and addresses. It implies --all");
  when_given(status, [this, &status]() -> Verb {
    (void)words(status);
    return status_;
  });

  CLI::App& health = verb(app_, "health",
                          "Check that all keys can be read and written, for scripts and probes\n"
                          "The exit code is 0 if the cluster serves quorum reads and writes for all keys "
                          "through the node that is asked. It is 1, with the reasons, if the cluster does "
                          "not, and 3 if that node does not answer. The check writes nothing.",
                          "kvctl health --node 127.0.0.1:7401");
  when_given(health, [this, &health]() -> Verb {
    (void)words(health);
    return HealthVerb{};
  });

  add_ring();

  CLI::App& stats = verb(app_, "stats", "Print a node's counters and latencies as JSON", "kvctl stats n1");
  add_words(stats, {{"NAME", "The member's name (default: the node that kvctl is connected to)", true}});
  stats.add_flag("--reset-latencies", stats_.reset_latencies,
                 "Reset the latency statistics after printing them");
  when_given(stats, [this, &stats]() -> Verb {
    const auto typed = words(stats);
    if (!typed.empty()) stats_.node = typed[0];
    return stats_;
  });

  stands_for(verb(app_, "hot",
                  "List the keys that get the most requests\n"
                  "It shows each key's share of the last 10 to 20 seconds, its owners and a remedy. It lists "
                  "only keys that you may read, and with --bucket only those of that bucket.",
                  "kvctl hot --json"),
             HotVerb{});
  add_slow();
}

void CommandLine::add_slow() {
  CLI::App& slow = verb(
      app_, "slow",
      "List the latest requests that have failed or were slow\n"
      "It shows where each one spent its time, and the clients and buckets that have the most of them. "
      "With --bucket, it lists only that bucket's requests. "
      "Without the role monitor, you see only your token's requests. A key is shown only if you may read it.",
      "kvctl slow --failed");
  slow.add_option("--limit", slow_.limit, "List the newest N requests (default: 20, or 1000 with --json)")
      ->type_name("N")
      ->check(CLI::Range(1, 1'000'000).description(""));
  slow.add_flag("--failed", slow_.only_failed, "List only the requests that have failed");
  when_given(slow, [this, &slow]() -> Verb {
    (void)words(slow);
    if (app_.count("--bucket") > 0) slow_.bucket = target_.bucket;
    return slow_;
  });
}

void CommandLine::add_ring() {
  CLI::App& ring =
      verb(app_, "ring", "Show the ring: its epoch, settings and members", "kvctl ring --owners --json");
  ring.require_subcommand(0);  // it stands alone too
  ring.add_flag("--owners", ring_.owners, "Also list the owner of each partition, in each site");

  CLI::App& force = verb(
      ring, "force",
      "Recover from the permanent loss of several nodes\n"
      "Use this only if a majority of the voters, or too many owners of some keys, are gone for good. The "
      "remaining nodes then continue without them. Without --yes, the command only shows the consequences.\n"
      "Data that only the lost nodes held is lost, and their data directories can never rejoin. Afterwards, "
      "run `kvctl plan leave` for each lost node that won't return. A node that starts with an empty "
      "directory takes its place again by itself.",
      "kvctl ring force --lost n3,n4,n5\n"
      "kvctl ring force --lost n3,n4,n5 --yes");
  force.add_option("--lost", lost_, "All members that are permanently lost")->type_name("NAME[,NAME...]");
  force.add_flag("--yes", force_yes_, "Really force the ring. Without --yes, nothing changes");
  when_given(force, [this, &force]() -> Verb {
    (void)words(force);
    if (lost_.empty()) throw CLI::RequiredError("--lost");
    ForceRingVerb verb{{}, force_yes_};
    for (size_t begin = 0; begin <= lost_.size();) {
      const size_t end = std::min(lost_.find(',', begin), lost_.size());
      verb.lost.push_back(lost_.substr(begin, end - begin));
      begin = end + 1;
    }
    return verb;
  });
  // Behind its own verbs: it has been given with each of them.
  when_given(ring, [this, &ring]() -> Verb {
    (void)words(ring);
    return ring_;
  });
}

void CommandLine::add_sites() {
  CLI::App& site = verb(app_, "site",
                        "List and rename sites\n"
                        "A site is a data centre with its own copies of every key. To add one, start nodes "
                        "with kvnode --site NAME, and run kvctl plan join for them.",
                        "kvctl site list");
  site.require_subcommand(0, 1);

  stands_for(verb(site, "list",
                  "Show each site's state, nodes, copies, round trip and lag\n"
                  "The figures are those of the node that is asked. The lag says how long a site has lacked "
                  "a write that this node knows of.",
                  "kvctl site list --json"),
             ListSitesVerb{});

  CLI::App& rename =
      verb(site, "rename",
           "Give a site another name\n"
           "No data moves, and running clients continue. A node that is started with --site needs the new "
           "name from then on. After the first rename, the cluster can't be downgraded to release 0.2.0.",
           "kvctl site rename default eu");
  add_words(rename,
            {{"OLD", "The site's name. A cluster's first site is called default, unless it was named"},
             {"NEW", "The new name: 1 to 64 of A-Z a-z 0-9 . _ -"}});
  when_given(rename, [this, &rename]() -> Verb {
    const auto typed = words(rename);
    return RenameSiteVerb{typed[0], typed[1]};
  });
}

void CommandLine::add_buckets() {
  CLI::App& bucket =
      verb(app_, "bucket", "Create, change, drop and list buckets", "kvctl bucket create sessions --ttl 30m");
  bucket.require_subcommand(0, 1);

  CLI::App& create = verb(bucket, "create", "Create a bucket",
                          "kvctl bucket create sessions --conflict lww --ttl 30m\n"
                          "kvctl bucket create names --conflict consistent\n"
                          "kvctl bucket create mail --separator /\n"
                          "kvctl bucket create carts --scope local");
  add_words(create, {{"NAME", "The bucket's name: 1 to 64 of A-Z a-z 0-9 . _ -"}});
  create
      .add_option(
          "--conflict", bucket_.conflict,
          "How concurrent puts are resolved. siblings keeps all their values until a later put replaces "
          "them. lww (last write wins) keeps only the value with the latest timestamp. consistent puts the "
          "reads and writes of each key into one order, and allows conditions such as --if-absent. It needs "
          "a majority of the key's owners, and takes no --r or --w. After the first consistent bucket, the "
          "cluster can't be downgraded to release 0.2.0 (default: siblings)")
      ->transform(CLI::IsMember({"siblings", "lww", "consistent"}, CLI::ignore_case).description(""))
      ->type_name("siblings|lww|consistent");
  add_replica_count(create, "--r", bucket_.r,
                    "Replicas that must answer a get. \"all\" is stored as the current N");
  add_replica_count(create, "--w", bucket_.w,
                    "Replicas that must acknowledge a put. \"all\" is stored as the current N");
  add_duration(create, "--ttl", bucket_ttl_, "Expire values after this time");
  create
      .add_option_function<std::string>(
          "--separator", [this](const std::string& text) { bucket_.separator = separator_of_flag(text); },
          "Make the bucket ordered: keys with the same part before this byte lie together, and scan reads "
          "them in order. Give one character, or \\xHH. It can't be changed later. After the first ordered "
          "bucket, the cluster can't be downgraded to release 0.2.0")
      ->type_name("C");
  add_max_size(create, bucket_.max_bytes);
  add_scope(create, bucket_scope_, std::string(kBucketScopeHelp) + " (default: global)");
  create.add_flag(
      "--if-missing", bucket_if_missing_,
      "Also succeed if the bucket exists with this --conflict and --separator. Its other settings then stay");
  when_given(create, [this, &create]() -> Verb {
    bucket_.name = words(create)[0];
    if (bucket_ttl_) bucket_.ttl_ms = static_cast<uint64_t>(bucket_ttl_->count());
    bucket_.scope = bucket_scope_.value_or(Scope::kGlobal);
    return CreateBucketVerb{bucket_, bucket_if_missing_};
  });

  CLI::App& set = verb(bucket, "set", "Change a bucket's settings",
                       "kvctl bucket set sessions --w 3\n"
                       "kvctl bucket set sessions --max-size 10GiB\n"
                       "kvctl bucket set carts --scope local\n"
                       "kvctl bucket set \"\" --scope local");
  add_words(set, {{"NAME", "The bucket's name. The default bucket has the empty name, \"\""}});
  add_replica_count(set, "--r", change_.change.r,
                    "Replicas that must answer a get. \"all\" is stored as the current N");
  add_replica_count(set, "--w", change_.change.w,
                    "Replicas that must acknowledge a put. \"all\" is stored as the current N");
  add_duration(set, "--ttl", bucket_ttl_, "Expire values after this time. It applies only to future puts");
  add_max_size(set, change_.change.max_bytes);
  add_scope(set, change_.change.scope, kBucketScopeHelp);
  when_given(set, [this, &set]() -> Verb {
    change_.name = words(set)[0];
    if (bucket_ttl_) change_.change.ttl_ms = static_cast<uint64_t>(bucket_ttl_->count());
    return change_;
  });

  CLI::App& drop =
      verb(bucket, "drop",
           "Delete a bucket and all its keys permanently\n"
           "The command waits while the members erase their copies. They continue if it is interrupted, and "
           "a member that is down erases its copies when it returns. After the first drop in a cluster, "
           "it can't be downgraded to release 0.1.0.",
           "kvctl bucket drop sessions --yes");
  add_words(drop, {{"NAME", "The bucket's name"}});
  drop.add_flag("--yes", drop_.yes, "Really drop the bucket. Without --yes, nothing changes");
  when_given(drop, [this, &drop]() -> Verb {
    drop_.name = words(drop)[0];
    if (drop_.name.empty()) throw CLI::ValidationError("NAME", "the default bucket can't be dropped");
    drop_.timeout = take_work_timeout();
    return drop_;
  });

  CLI::App& list = verb(bucket, "list", "List the buckets", "kvctl bucket list");
  when_given(list, [this, &list]() -> Verb {
    (void)words(list);
    return ListBucketsVerb{};
  });
}

void CommandLine::add_faults() {
  CLI::App& fault = verb(app_, "fault",
                         "Inject network, clock and disk faults\n"
                         "The nodes must have been started with --enable-faults.",
                         "kvctl fault drop n1 n2\n"
                         "kvctl fault heal");
  fault.require_subcommand(0, 1);
  const std::vector<Word> pair = {{"A", "A member's name"}, {"B", "Another member's name"}};

  CLI::App& drop = verb(fault, "drop", "Drop all traffic between two members", "kvctl fault drop n1 n2");
  add_words(drop, pair);
  const auto one_way = std::make_shared<bool>(false);
  drop.add_flag("--one-way", *one_way, "Drop only the messages from A to B");
  when_given(drop, [this, &drop, one_way]() -> Verb {
    const auto typed = words(drop);
    return DropTrafficVerb{typed[0], typed[1], *one_way};
  });

  CLI::App& delay = verb(fault, "delay", "Delay traffic between two members, in both directions",
                         "kvctl fault delay n1 n2 200");
  add_words(delay, {pair[0], pair[1], {"MS", "The delay in each direction, in milliseconds"}});
  when_given(delay, [this, &delay]() -> Verb {
    const auto typed = words(delay);
    return DelayTrafficVerb{typed[0], typed[1], delay_of(typed[2])};
  });

  CLI::App& clock = verb(fault, "clock",
                         "Set a member's clock ahead or back\n"
                         "The offset stays until you set it to 0.",
                         "kvctl fault clock n2 +864000\n"
                         "kvctl fault clock n2 0");
  add_words(clock, {{"NODE", "The member's name"},
                    {"SECONDS", "The offset: +S for a fast clock, -S for a slow one"}});
  when_given(clock, [this, &clock]() -> Verb {
    const auto typed = words(clock);
    return SkewClockVerb{typed[0], offset_of(typed[1])};
  });

  CLI::App& disk = verb(fault, "disk-full",
                        "Simulate a full disk on a member\n"
                        "The member refuses puts, but still serves gets and deletes.",
                        "kvctl fault disk-full n2 on\n"
                        "kvctl fault disk-full n2 off");
  add_words(disk, {{"NODE", "The member's name"}, {"STATE", "on or off"}});
  when_given(disk, [this, &disk]() -> Verb {
    const auto typed = words(disk);
    if (typed[1] != "on" && typed[1] != "off")
      throw CLI::ValidationError("STATE", "'" + escaped(typed[1]) + "' is neither on nor off");
    return DiskFullVerb{typed[0], typed[1] == "on"};
  });

  CLI::App& heal =
      verb(fault, "heal", "End all drops and delays on every member that answers", "kvctl fault heal");
  when_given(heal, [this, &heal]() -> Verb {
    (void)words(heal);
    return HealTrafficVerb{};
  });
}

}  // namespace ringkv::tools
