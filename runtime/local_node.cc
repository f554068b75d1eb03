// LOCAL has the text of runtime/named_lines.h. Readers skip names that they don't know.
//
//   client 127.0.0.1:7401
//   certificate tls/node.crt
//   key tls/node.key
//   port-http 127.0.0.1:7403      for each port of a shared store
#include "runtime/local_node.h"

#include "base/text.h"
#include "runtime/byte_lock.h"
#include "runtime/named_lines.h"
#include "runtime/private_files.h"
#include "util/address.h"

namespace ringkv {

Status LocalNodeFile::write(const std::filesystem::path& directory, const LocalNode& node,
                            const PortAddresses& ports) {
  std::string text = cat("client ", escaped(node.address), "\ncertificate ", escaped(node.certificate_file),
                         "\nkey ", escaped(node.key_file), "\n");
  for (const auto& [port, address] : ports) text += encode_named_lines({{"port-" + port, address}});
  const std::filesystem::path path = directory / "LOCAL";
  if (Status status = write_private_file(path, text); !status.ok()) return status;
  if (!locked_.emplace(path, O_RDONLY)) return file_error("open", path);
  set_byte_lock(locked_->number(), 0, F_RDLCK);
  return {};
}

Result<LocalNode> read_local_node(const std::filesystem::path& directory) {
  const std::filesystem::path path = directory / "LOCAL";
  if (!may_exist(path)) {
    return invalid_argument(cat(directory.string(), " is not the data directory of a running node: ",
                                path.string(), " is missing. A node writes that file when it starts"));
  }
  const Result<std::string> text = read_small_file(path);
  if (!text.ok()) return text.status();

  std::map<std::string, std::string> fields = decode_named_lines(*text);
  const bool is_complete = fields.contains("client") && fields.contains("certificate") &&
                           fields.contains("key") && fields["certificate"].empty() == fields["key"].empty();
  if (is_complete && fields["client"].empty()) {
    return invalid_argument(
        cat("the node of ", directory.string(), " has no client port, and no process shares the store now. ",
            "Open it with the option `shared`, or stop the program and use `kvctl --open DIR`"));
  }
  if (!is_complete || !host_port_from(fields["client"]).ok())
    return invalid_argument(cat(path.string(), " is damaged; the node writes it again when it restarts"));

  const auto located = [&](const std::string& file) {
    return file.empty() ? file : (directory / file).string();
  };
  return LocalNode{fields["client"], located(fields["certificate"]), located(fields["key"])};
}

Address read_port_address(const std::filesystem::path& directory, const std::string& port) {
  const Result<std::string> text = read_small_file(directory / "LOCAL");
  return text.ok() ? decode_named_lines(*text)["port-" + port] : Address();
}

bool is_node_running_in(const std::filesystem::path& directory) {
  const FileDescriptor file = FileDescriptor::open(directory / "LOCAL", O_RDONLY);
  return file && is_byte_locked(file.number(), 0);
}

}  // namespace ringkv
