#include "tools/simulation/seed_flags.h"

#include <filesystem>
#include <iostream>
#include <sstream>

#include "base/text.h"
#include "tools/common/command_line.h"
#include "tools/simulation/plants.h"
#include "tools/simulation/sites/site_layout.h"
#include "util/local_path.h"

namespace ringkv::simulation {
namespace {

std::string fault_list() {
  std::string list = "all, none, or of: ";
  for (const std::string& name : fault_names()) list += name + " ";
  return list.substr(0, list.size() - 1) + ", with commas between them";
}

void add_what_runs(CLI::App& app, SeedFlags& flags) {
  app.add_option("--seed", flags.seed, "Of the first run")->capture_default_str();
  app.add_option("--seeds", flags.seeds, "How many runs, each with the next seed")
      ->check(CLI::Range(uint64_t{1}, uint64_t{1} << 32))
      ->capture_default_str();
  app.add_option("--nodes", flags.nodes, "Of the ring, in three racks; three copies of every key")
      ->check(CLI::Range(1, 16))
      ->capture_default_str();
  app.add_option("--minutes", flags.minutes, "Simulated time of a run")
      ->check(CLI::Range(0.01, 100'000.0))
      ->capture_default_str();
  app.add_option("--operations-per-second", flags.operations_per_second, "Of all clients, in simulated time")
      ->check(CLI::Range(0.1, 10'000.0))
      ->capture_default_str();
  app.add_option("--faults", flags.faults, fault_list())->type_name("LIST")->capture_default_str();
  app.add_option(
         "--mode", flags.mode,
         "What follows the faults. safety: all is healed and must converge. liveness: a majority of the "
         "voters and a quorum of each key's owners is, the rest stays broken, and progress is demanded")
      ->check(CLI::IsMember({"safety", "liveness"}))
      ->capture_default_str();
  app.add_option(
         "--tls", flags.tls,
         "How the cluster uses TLS. ca: it requires TLS and has its own CA. pki: it requires TLS and uses "
         "the operator's PKI. enable: it starts plain, and TLS is enabled among the faults. "
         "secret: equal nodes found it from a cluster secret")
      ->check(CLI::IsMember({"off", "ca", "pki", "enable", "secret"}))
      ->capture_default_str();
  app.add_flag("--updates", flags.updates, "Clients also update counters, hashes and sets");
  app.add_flag("--ageing", flags.ageing,
               "Faults and many restarts take turns with calm times, in which boots are retired. It includes "
               "--updates");
  app.add_flag("--long-links", flags.long_links,
               "The racks form two or three groups, with round trips of 150 to 300 ms between them");
  app.add_flag("--ordered", flags.ordered,
               "Clients also use an ordered bucket, read and follow ranges, and watch keys");
  app.add_flag("--mirrors", flags.mirrors, "Clients also keep mirrors of groups. It includes --ordered");
  app.add_flag("--consistent", flags.consistent,
               "Clients also use registers, counters and leases in a consistent bucket");
  app.add_flag("--atomic", flags.atomic,
               "Clients also read and write several keys atomically. It includes --consistent");
  app.add_flag("--backups", flags.backups,
               "A client also makes full and incremental backups of one moment. It includes --atomic");
  app.add_flag("--indexes", flags.indexes,
               "Clients also write to indexed buckets and scan them, while indexes are dropped and created");
  app.add_flag("--restores", flags.restores,
               "Clients also restore keys by bulk imports, over what others write");
  CLI::Option* races = app.add_flag(
      "--races", flags.races,
      "Puts, deletes, updates and scripts race on single keys, and must act as in some order. Messages and "
      "disks are delayed, and nodes restart, leave and join as planned, but nothing fails");
  app.add_option(
         "--race-mix", flags.race_mix,
         "Which calls race. first-updates: each bucket is left after its first updates, and the nodes "
         "stay. puts: there are no updates. updates: there are no puts or deletes")
      ->check(CLI::IsMember({"all", "first-updates", "puts", "updates"}))
      ->capture_default_str()
      ->needs(races);
  CLI::Option* sites = app.add_flag(
      "--sites", flags.sites,
      "The ring has several sites, which are cut off, join, leave and die. Requests are local or global. "
      "It includes --updates, and ignores --nodes");
  app.add_option("--layout", flags.layout, "The copies in each site; by default each seed chooses")
      ->check(CLI::IsMember(std::vector<std::string>(std::begin(kSiteLayouts), std::end(kSiteLayouts))))
      ->needs(sites);
}

void add_how(CLI::App& app, SeedFlags& flags) {
  app.add_option("--only-faults", flags.only_faults,
                 "Of the strikes that the seed draws only these, as a broken promise names them, or none")
      ->type_name("LIST");
  app.add_option("--only-operations", flags.only_operations,
                 "Of the operations that the seed draws only these (12,90-95), or none")
      ->type_name("LIST");
  app.add_option("--shrink", flags.shrink_s,
                 "After the first broken promise: seconds to look for fewer faults and operations that break "
                 "it too; 0: don't")
      ->check(CLI::Range(0, 86'400))
      ->capture_default_str();
  app.add_option(
         "--plant", flags.plant,
         "Plants this fault in the code and runs until it is found: a check of the simulator, in kvsim "
         "alone; list: names them")
      ->type_name("NAME");
  app.add_option("--jobs", flags.jobs, "Runs beside each other")
      ->check(CLI::Range(1, 256))
      ->capture_default_str();
  app.add_option("--trace", flags.trace, "Every event as text; for one seed")
      ->type_name("FILE")
      ->check([](const std::string& path) { return check_local_path(path).message(); });
  app.add_flag("-v,--verbose", flags.verbose, "What each run, and all of them, met");
}

constexpr std::string_view kNone = "none";

int list_plants() {
  for (const NamedPlant& named : named_plants()) {
    if (named.found_by_seeds)
      std::cout << named.name << std::string(28 - named.name.size(), ' ') << named.what << std::endl;
  }
  return 0;
}

Names chosen_strikes(const SeedFlags& flags) {
  Names names;
  if (flags.only_faults == kNone) return names;
  std::istringstream list(flags.only_faults);
  for (std::string name; std::getline(list, name, ',');) names.insert(name);
  return names;
}

TlsUse chosen_tls(const SeedFlags& flags) {
  if (flags.tls == "ca") return TlsUse::kOwnCa;
  if (flags.tls == "pki") return TlsUse::kPki;
  if (flags.tls == "secret") return TlsUse::kSecret;
  return flags.tls == "enable" ? TlsUse::kEnabledLater : TlsUse::kOff;
}

std::optional<RaceMix> chosen_races(const SeedFlags& flags) {
  if (!flags.races) return std::nullopt;
  if (flags.race_mix == "first-updates") return RaceMix::kFirstUpdates;
  if (flags.race_mix == "puts") return RaceMix::kPuts;
  return flags.race_mix == "updates" ? RaceMix::kUpdates : RaceMix::kAll;
}

// The racing clients need a plain Redis port, a healthy cluster, and owners that answer before a hint is
// made.
bool allows_races(const SeedFlags& flags) {
  return flags.mode == "safety" && flags.tls == "off" && !flags.ageing && !flags.long_links &&
         !flags.consistent && !flags.atomic && !flags.backups;
}

Result<Numbers> chosen_operations(const SeedFlags& flags) {
  return flags.only_operations == kNone ? Numbers() : numbers_from(flags.only_operations);
}

}  // namespace

std::optional<int> read_flags(int argc, const char* const* argv, SeedFlags& flags) {
  if (argc > 0) flags.program = std::filesystem::path(argv[0]).filename();
  CLI::App app("Runs a ring on a simulated clock, network and disks, and checks every promise",
               flags.program);
  add_what_runs(app, flags);
  add_how(app, flags);
  tools::describe(app, flags.program + " --seeds 100 --minutes 2 --jobs 2");
  if (const auto exit_code = tools::parse(app, argc, argv)) return exit_code;
  if (flags.plant == "list") return list_plants();
  const Status sown = flags.plant.empty() ? Status() : sow(flags.plant);
  if (!sown.ok()) return tools::refuse(app, "--plant: " + sown.message());
  const Result<Faults> faults = faults_from(flags.faults);
  if (!faults.ok()) return tools::refuse(app, "--faults: " + faults.status().message());
  for (const std::string& strike : chosen_strikes(flags)) {
    const Result<Faults> fault = faults_from(strike.substr(0, strike.find(':')));
    if (!fault.ok()) return tools::refuse(app, "--only-faults: " + fault.status().message());
  }
  const Result<Numbers> numbers = chosen_operations(flags);
  if (!numbers.ok()) return tools::refuse(app, "--only-operations: " + numbers.status().message());
  if (flags.ageing && flags.mode != "safety") return tools::refuse(app, "--ageing needs --mode safety");
  if (flags.sites && (flags.mode != "safety" || flags.ageing || flags.long_links))
    return tools::refuse(app, "--sites needs --mode safety, and doesn't go with --ageing or --long-links");
  if (flags.races && !allows_races(flags)) {
    return tools::refuse(app,
                         "--races needs --mode safety and --tls off, and doesn't go with --ageing, "
                         "--long-links, --consistent, --atomic or --backups");
  }
  if (!flags.trace.empty() && flags.seeds > 1)
    return tools::refuse(app, "--trace is for one seed: leave --seeds out");
  return std::nullopt;
}

SimulationSettings settings_of(const SeedFlags& flags) {
  SimulationSettings settings{.seed = flags.seed,
                              .mode = flags.mode == "liveness" ? Mode::kLiveness : Mode::kSafety,
                              .nodes = flags.nodes,
                              .duration = Duration(static_cast<int64_t>(flags.minutes * 60e6)),
                              .operations_per_second = flags.operations_per_second,
                              .faults = *faults_from(flags.faults),
                              .tls = chosen_tls(flags),
                              .updates = flags.updates || flags.ageing,
                              .ageing = flags.ageing,
                              .long_links = flags.long_links,
                              .ordered = flags.ordered || flags.mirrors,
                              .mirrors = flags.mirrors,
                              .consistent = flags.consistent || flags.atomic || flags.backups,
                              .atomic = flags.atomic || flags.backups,
                              .backups = flags.backups,
                              .sites = flags.sites,
                              .layout = flags.layout,
                              .indexes = flags.indexes,
                              .restores = flags.restores,
                              .races = chosen_races(flags)};
  if (!flags.only_faults.empty()) settings.only_faults = chosen_strikes(flags);
  if (!flags.only_operations.empty()) settings.only_operations = *chosen_operations(flags);
  return settings;
}

std::string command_of(const SeedFlags& flags, uint64_t seed) {
  std::string command = cat(flags.program, " --seed ", seed, " --nodes ", flags.nodes, " --minutes ",
                            flags.minutes, " --operations-per-second ", flags.operations_per_second,
                            " --faults ", flags.faults, " --mode ", flags.mode);
  if (flags.tls != "off") command += cat(" --tls ", flags.tls);
  if (flags.updates) command += " --updates";
  if (flags.ageing) command += " --ageing";
  if (flags.long_links) command += " --long-links";
  if (flags.ordered) command += " --ordered";
  if (flags.mirrors) command += " --mirrors";
  if (flags.consistent) command += " --consistent";
  if (flags.atomic) command += " --atomic";
  if (flags.backups) command += " --backups";
  if (flags.indexes) command += " --indexes";
  if (flags.restores) command += " --restores";
  if (flags.races) command += " --races";
  if (flags.race_mix != "all") command += cat(" --race-mix ", flags.race_mix);
  if (flags.sites) command += " --sites";
  if (!flags.layout.empty()) command += cat(" --layout ", flags.layout);
  if (!flags.only_faults.empty()) command += cat(" --only-faults ", flags.only_faults);
  if (!flags.only_operations.empty()) command += cat(" --only-operations ", flags.only_operations);
  if (!flags.plant.empty()) command += cat(" --plant ", flags.plant);
  return command;
}

std::string chosen(const Names& strikes) {
  std::string list;
  for (const std::string& name : strikes) list += cat(list.empty() ? "" : ",", name);
  return list.empty() ? std::string(kNone) : list;
}

std::string chosen(const Numbers& operations) {
  return operations.empty() ? std::string(kNone) : text_of(operations);
}

}  // namespace ringkv::simulation
