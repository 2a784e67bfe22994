//! Suggestions for mistyped names.

use strsim::normalized_damerau_levenshtein;

/// The least similarity for a suggestion, from 0 to 1. `notes` and `note` are similar enough.
const SIMILARITY_MIN: f64 = 0.7;

/// The most similar known name, if it is similar enough.
pub fn nearest<'a>(name: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let similarity = known.into_iter().map(|known| (normalized_damerau_levenshtein(name, known), known));
    let alike = similarity.filter(|(similarity, _)| *similarity >= SIMILARITY_MIN);
    alike.max_by(|(one, _), (other, _)| one.total_cmp(other)).map(|(_, known)| known)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_nearest_name_is_suggested_only_if_it_is_similar() {
        let known = ["three-copies", "three-coordinators", "twice"];
        assert_eq!(nearest("tree-copies", known), Some("three-copies"));
        assert_eq!((nearest("", known), nearest("chaos-monkey", known)), (None, None));
    }
}
