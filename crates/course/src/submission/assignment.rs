//! Each student's own variant, which the page and the grader derive in the same way.

/// The seed of the variant that an assignment gives a student. Case and surrounding spaces of the ID don't matter.
#[must_use]
pub fn assigned_seed(key: &str, student: &str, exercise: &str) -> u64 {
    let student = student.trim().to_lowercase();
    let hash = blake3::hash([key.trim(), &student, exercise].join("\0").as_bytes());
    let [a, b, c, d, ..] = *hash.as_bytes();
    u32::from_le_bytes([a, b, c, d]).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_seed_depends_on_key_student_and_exercise_but_not_on_how_the_id_is_typed() {
        let seed = assigned_seed("week-3", "s1042", "who-lied");
        assert_eq!(assigned_seed("week-3", " S1042 ", "who-lied"), seed);
        for (key, student, exercise) in [
            ("week-4", "s1042", "who-lied"),
            ("week-3", "s1043", "who-lied"),
            ("week-3", "s1042", "what-next"),
            ("week-3s", "1042", "who-lied"),
        ] {
            assert_ne!(assigned_seed(key, student, exercise), seed);
        }
    }
}
