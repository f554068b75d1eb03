// The calls of ringkv/cluster_secret.h.
#include <array>
#include <chrono>
#include <cstring>
#include <filesystem>

#include "base/security/secret_proof.h"
#include "base/security/secret_tokens.h"
#include "base/text.h"
#include "ringkv/cluster_secret.h"
#include "runtime/private_files.h"
#include "runtime/tls/tls_cluster_secret.h"
#include "runtime/tls/tls_pem.h"
#include "runtime/tls/tls_random.h"
#include "util/local_path.h"

namespace ringkv {
namespace {

constexpr const char* kClusterSecretFile = "cluster.secret";
constexpr std::array kSecretDirectoryFiles = {kClusterSecretFile, "ca.crt", "admin.token", "backup.token",
                                              "monitor.token"};

uint64_t secret_random_id() {
  uint64_t id = 0;
  std::memcpy(&id, secret_random_bytes(sizeof id).data(), sizeof id);
  return id | 1;
}

// No cluster exists yet, so the CA's name has a random number in place of a cluster's id.
Issuer new_secret_authority() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return make_cluster_authority(ClusterId{secret_random_id()},
                                static_cast<uint64_t>(now / std::chrono::milliseconds(1)));
}

// The secret comes last, so that clients can trust every CA that nodes may get.
Status write_secret_and_bundle(const std::filesystem::path& directory, const ClusterSecret& secret) {
  if (Status status = write_private_file(directory / "ca.crt", pem_of(secret.certificates())); !status.ok())
    return status;
  return write_private_file(directory / kClusterSecretFile, cluster_secret_text(secret));
}

// The folder itself is created with its first file, and only its owner may enter it.
Status make_parents_of_secret(const std::filesystem::path& folder) {
  const std::filesystem::path own = (folder / kClusterSecretFile).parent_path();
  std::error_code error;
  if (may_exist(own) && !std::filesystem::is_directory(own, error))
    return invalid_argument(cat(own.string(), " is not a directory"));
  if (!own.has_parent_path()) return {};
  std::filesystem::create_directories(own.parent_path(), error);
  return error ? invalid_argument(cat("can't create ", own.string(), ": ", error.message())) : Status();
}

Status write_new_secret(const std::filesystem::path& folder) {
  ClusterSecret secret{{new_secret_authority()}, {}};
  for (const char* name : {"admin", "backup", "monitor"}) {
    const TokenSecret token{secret_random_id(), secret_random_bytes(kTokenSecretBytes)};
    secret.tokens.push_back({name, token.id, token.hash()});
    if (Status status = write_private_file(folder / cat(name, ".token"), api_token_text(token)); !status.ok())
      return status;
  }
  return write_secret_and_bundle(folder, secret);
}

}  // namespace

Status create_cluster_secret(const std::string& directory) {
  if (Status status = check_local_path(directory); !status.ok()) return status;
  if (directory.empty()) return invalid_argument("name the directory for the cluster secret");
  const std::filesystem::path folder(directory);
  for (const char* file : kSecretDirectoryFiles) {
    if (!may_exist(folder / file)) continue;
    return invalid_argument(cat((folder / file).string(),
                                " exists already, and a cluster may depend on it: choose ",
                                "another directory, or add a CA with --append"));
  }
  Status status = make_parents_of_secret(folder);
  if (status.ok()) status = write_new_secret(folder);
  if (status.ok()) return status;
  // The files of a failed attempt would make the next one look like overwriting a secret.
  for (const char* file : kSecretDirectoryFiles) (void)remove_private_file(folder / file);
  return status;
}

Status append_to_cluster_secret(const std::string& directory) {
  if (Status status = check_local_path(directory); !status.ok()) return status;
  Result<ClusterSecret> secret = read_cluster_secret(std::filesystem::path(directory) / kClusterSecretFile);
  if (!secret.ok()) return secret.status();
  if (secret->authorities.size() >= kSecretAuthoritiesMax) {
    return invalid_argument(cat("the secret has ", kSecretAuthoritiesMax,
                                " CAs, which is the limit: finish the ",
                                "rotation, and remove the old ones with --prune"));
  }
  secret->authorities.push_back(new_secret_authority());
  return write_secret_and_bundle(directory, *secret);
}

Status prune_cluster_secret(const std::string& directory) {
  if (Status status = check_local_path(directory); !status.ok()) return status;
  Result<ClusterSecret> secret = read_cluster_secret(std::filesystem::path(directory) / kClusterSecretFile);
  if (!secret.ok()) return secret.status();
  secret->authorities.erase(secret->authorities.begin(), secret->authorities.end() - 1);
  return write_secret_and_bundle(directory, *secret);
}

}  // namespace ringkv
