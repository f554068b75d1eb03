#include "base/ring/ring_security.h"

#include <algorithm>

#include "base/ring/ring_description.h"

// Part of format 6 of the ring description. A list is a varint count and then its elements.
//
//   u8      mode: 1 optional, 2 required
//   string  domain
//   list    CAs, 1 or 2 without a domain and none with one; each a string of PEM, and a list of names
//   list    keys; each u64 disk, string name, string fingerprint, varint admitted start, varint latest start
//   list    retired names; each string name, varint start
//   list    API tokens; each u64 id, string name, list of roles as text, string hash, varint created,
//           varint expiry
//   list    join tokens; each u64 id, string hash, varint expiry
namespace ringkv {
namespace {

constexpr size_t kSecurityNameBytesMax = 64;
constexpr size_t kRoleTextBytesMax = 70;
constexpr size_t kDomainBytesMax = 253;
constexpr size_t kFingerprintBytesMax = 64;
constexpr size_t kSecretHashBytes = 32;
constexpr size_t kCertificateBytesMax = 8192;

template <class Element, class Write>
void write_list(ByteWriter& out, const std::vector<Element>& list, Write write) {
  out.varint(list.size());
  for (const Element& element : list) write(element);
}

template <class Read>
auto read_list(ByteReader& in, size_t count_max, Read read) {
  std::vector<decltype(read())> list;
  const size_t count = in.count(1);
  if (count > count_max) in.fail();
  while (in.ok() && list.size() < count) list.push_back(read());
  return list;
}

std::string read_security_name(ByteReader& in) {
  std::string name(in.string(kSecurityNameBytesMax));
  if (!check_name("name", name).ok()) in.fail();
  return name;
}

std::string read_secret_hash(ByteReader& in) {
  std::string hash(in.string(kSecretHashBytes));
  if (hash.size() != kSecretHashBytes) in.fail();
  return hash;
}

ApiToken read_api_token(ByteReader& in) {
  ApiToken token;
  token.id = in.u64();
  token.name = read_security_name(in);
  token.grants = read_list(in, kGrantsMax, [&in] {
    const Result<Grant> grant = grant_from(in.string(kRoleTextBytesMax));
    if (!grant.ok()) in.fail();
    return grant.ok() ? *grant : Grant();
  });
  token.secret_hash = read_secret_hash(in);
  token.created_at_ms = in.varint();
  token.expires_at_ms = in.varint();
  return token;
}

template <class Element, class Field>
const Element* find_by_field(const std::vector<Element>& list, Field Element::* field, Field wanted) {
  const auto found =
      std::find_if(list.begin(), list.end(), [&](const Element& one) { return one.*field == wanted; });
  return found == list.end() ? nullptr : &*found;
}

}  // namespace

std::string_view name_of(TlsMode mode) {
  if (mode == TlsMode::kOff) return "off";
  return mode == TlsMode::kOptional ? "optional" : "required";
}

const NodeKey* RingSecurity::find_key(DiskId disk) const { return find_by_field(keys, &NodeKey::disk, disk); }

const ApiToken* RingSecurity::find_token(uint64_t id) const {
  return find_by_field(tokens, &ApiToken::id, id);
}

const JoinToken* RingSecurity::find_join_token(uint64_t id) const {
  return find_by_field(join_tokens, &JoinToken::id, id);
}

std::vector<std::string> RingSecurity::authority_certificates() const {
  std::vector<std::string> certificates;
  for (const Authority& authority : authorities) certificates.push_back(authority.certificate);
  return certificates;
}

void write_ring_security(ByteWriter& out, const RingSecurity& security) {
  out.u8(static_cast<uint8_t>(security.mode));
  out.string(security.domain);
  write_list(out, security.authorities, [&out](const Authority& authority) {
    out.string(authority.certificate);
    write_list(out, authority.former_holders, [&out](const std::string& name) { out.string(name); });
  });
  write_list(out, security.keys, [&out](const NodeKey& key) {
    out.u64(key.disk.value);
    out.string(key.name);
    out.string(key.fingerprint);
    out.varint(key.admitted_start_ms);
    out.varint(key.latest_start_ms);
  });
  write_list(out, security.retired, [&out](const RetiredName& retired) {
    out.string(retired.name);
    out.varint(retired.start_ms);
  });
  write_list(out, security.tokens, [&out](const ApiToken& token) {
    out.u64(token.id);
    out.string(token.name);
    write_list(out, token.grants, [&out](const Grant& grant) { out.string(to_text(grant)); });
    out.string(token.secret_hash);
    out.varint(token.created_at_ms);
    out.varint(token.expires_at_ms);
  });
  write_list(out, security.join_tokens, [&out](const JoinToken& token) {
    out.u64(token.id);
    out.string(token.secret_hash);
    out.varint(token.expires_at_ms);
  });
}

// The elements of a braced list are evaluated in order, so each initializer below reads its fields in order.
RingSecurity read_ring_security(ByteReader& in) {
  RingSecurity security;
  security.mode = static_cast<TlsMode>(in.u8());
  if (security.mode != TlsMode::kOptional && security.mode != TlsMode::kRequired) in.fail();
  security.domain = in.string(kDomainBytesMax);
  security.authorities = read_list(in, 2, [&in] {
    return Authority{std::string(in.string(kCertificateBytesMax)),
                     read_list(in, kFormerHoldersMax, [&in] { return read_security_name(in); })};
  });
  if (security.domain.empty() == security.authorities.empty()) in.fail();
  security.keys = read_list(in, size_t{2} * kMembersMax, [&in] {
    return NodeKey{{in.u64()},
                   read_security_name(in),
                   std::string(in.string(kFingerprintBytesMax)),
                   in.varint(),
                   in.varint()};
  });
  security.retired =
      read_list(in, kRetiredNamesMax, [&in] { return RetiredName{read_security_name(in), in.varint()}; });
  security.tokens = read_list(in, kApiTokensMax, [&in] { return read_api_token(in); });
  security.join_tokens =
      read_list(in, kJoinTokensMax, [&in] { return JoinToken{in.u64(), read_secret_hash(in), in.varint()}; });
  return security;
}

}  // namespace ringkv
