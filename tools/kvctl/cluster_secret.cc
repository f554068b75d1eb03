// kvctl secret create. It prints the names of the files, and never their contents.
#include "ringkv/cluster_secret.h"

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "ringkv/text.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

struct SecretStep {
  Status (*carry_out)(const std::string& directory);
  std::string result;
  std::vector<std::string> files;
  std::vector<std::string> advice;
};

SecretStep secret_step_of(const CreateSecretVerb& verb) {
  const auto path = [&verb](const char* file) {
    return escaped((std::filesystem::path(verb.directory) / file).string());
  };
  const std::string hand_out =
      "give " + path("cluster.secret") + " to every node, and " + path("ca.crt") + " to every client";
  if (verb.step == CreateSecretVerb::Step::kAppend) {
    return {append_to_cluster_secret,
            "added a CA",
            {"cluster.secret", "ca.crt"},
            {hand_out,
             "then run `kvctl tls rotate-ca` and `kvctl tls rotate-ca --finish`, and repeat this command "
             "with --prune in place of --append"}};
  }
  if (verb.step == CreateSecretVerb::Step::kPrune)
    return {prune_cluster_secret, "kept only the newest CA", {"cluster.secret", "ca.crt"}, {hand_out}};
  return {
      create_cluster_secret,
      "created a cluster secret",
      {"cluster.secret", "ca.crt", "admin.token", "monitor.token", "backup.token"},
      {"start every node with --cluster-secret-file " + path("cluster.secret") +
           " --bootstrap-expect N --join HOST,HOST,HOST",
       "log in with kvctl --ca " + path("ca.crt") + " --token-file " + path("admin.token"),
       "keep cluster.secret safe: whoever has it can become a member, and every start of a node needs it"}};
}

}  // namespace

int run(const Target& target, const CreateSecretVerb& verb) {
  const SecretStep step = secret_step_of(verb);
  if (const Status status = step.carry_out(verb.directory); !status.ok()) return fail(status);
  if (target.json) {
    const nlohmann::json report{{"directory", verb.directory}, {"files", step.files}, {"next", step.advice}};
    line_out(report.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
    return kDone;
  }
  std::string files;
  for (const std::string& file : step.files) files += (files.empty() ? "" : ", ") + file;
  complain(step.result + "; wrote " + files + " in " + escaped(verb.directory));
  for (const std::string& line : step.advice) complain(line);
  return kDone;
}

}  // namespace ringkv::tools
