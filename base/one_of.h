// A std::variant of many kinds whose copies, moves and destructor are compiled once. A plain one has every
// file that touches it compile them for all of its kinds, and spells all kinds out in every symbol: half of
// the time that a build takes.
//
//   struct ShapeKinds { using Variant = std::variant<Circle, Square>; };
//   using Shape = OneOf<ShapeKinds>;
//   extern template struct OneOf<ShapeKinds>;   // and without `extern` in one source file
//
// std::visit, std::get and their like take it as the variant that it is.
#pragma once

#include <variant>

namespace ringkv {

template <class Kinds>
struct OneOf : Kinds::Variant {
  using List = Kinds;
  using Variant = typename Kinds::Variant;
  using Variant::Variant;
  using Variant::operator=;

  OneOf() = default;
  OneOf(const OneOf&);
  OneOf(OneOf&&) noexcept;
  OneOf& operator=(const OneOf&);
  OneOf& operator=(OneOf&&) noexcept;
  ~OneOf();
};

// Not within the class: there they would be inline, and compiled everywhere in spite of `extern`.
template <class Kinds>
OneOf<Kinds>::OneOf(const OneOf&) = default;
template <class Kinds>
OneOf<Kinds>::OneOf(OneOf&&) noexcept = default;
template <class Kinds>
OneOf<Kinds>& OneOf<Kinds>::operator=(const OneOf&) = default;
template <class Kinds>
OneOf<Kinds>& OneOf<Kinds>::operator=(OneOf&&) noexcept = default;
template <class Kinds>
OneOf<Kinds>::~OneOf() = default;

}  // namespace ringkv
