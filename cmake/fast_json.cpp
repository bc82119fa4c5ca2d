// The hot parts of nlohmann::json, optimized, for tests and the simulation: link_for_speed() in targets.cmake.
#include <nlohmann/json.hpp>
#include <string>

namespace nlohmann::detail {

using OfView = iterator_input_adapter<const char*>;
using OfString = iterator_input_adapter<std::string::const_iterator>;

template class lexer<json, OfView>;
template class lexer<json, OfString>;
template class lexer<ordered_json, OfView>;
template class parser<json, OfView>;
template class parser<json, OfString>;
template class parser<ordered_json, OfView>;
template class serializer<json>;
template class serializer<ordered_json>;

}  // namespace nlohmann::detail
