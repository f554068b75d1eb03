// LOCAL has one "NAME VALUE" a line. A value may be empty, and has \xHH for bytes that are not printable.
// Readers skip names that they don't know.
//
//   client 127.0.0.1:7401
//   certificate tls/node.crt
//   key tls/node.key
#include "runtime/local_node.h"

#include <map>
#include <sstream>

#include "base/text.h"
#include "runtime/private_files.h"
#include "util/address.h"

namespace ringkv {

Status write_local_node(const std::filesystem::path& directory, const LocalNode& node) {
  return write_private_file(directory / "LOCAL",
                            cat("client ", escaped(node.address), "\ncertificate ",
                                escaped(node.certificate_file), "\nkey ", escaped(node.key_file), "\n"));
}

Result<LocalNode> read_local_node(const std::filesystem::path& directory) {
  const std::filesystem::path path = directory / "LOCAL";
  if (!may_exist(path)) {
    return invalid_argument(cat(directory.string(), " is not the data directory of a running node: ",
                                path.string(), " is missing. A node writes that file when it starts"));
  }
  const Result<std::string> text = read_small_file(path);
  if (!text.ok()) return text.status();

  std::map<std::string, std::string> fields;
  std::istringstream lines(*text);
  for (std::string line; std::getline(lines, line);) {
    const size_t blank = line.find(' ');
    if (blank != std::string::npos) fields[line.substr(0, blank)] = unescaped(line.substr(blank + 1));
  }
  const bool is_complete = fields.contains("client") && fields.contains("certificate") &&
                           fields.contains("key") && fields["certificate"].empty() == fields["key"].empty();
  if (is_complete && fields["client"].empty())
    return invalid_argument(cat("the node of ", directory.string(), " has no client port"));
  if (!is_complete || !host_port_from(fields["client"]).ok())
    return invalid_argument(cat(path.string(), " is damaged; the node writes it again when it restarts"));

  const auto located = [&](const std::string& file) {
    return file.empty() ? file : (directory / file).string();
  };
  return LocalNode{fields["client"], located(fields["certificate"]), located(fields["key"])};
}

}  // namespace ringkv
