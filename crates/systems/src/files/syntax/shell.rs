//! The words of a shell's command line.

/// The words without their quotes. A line break, `;`, `&` and `|` each become the word `;`.
pub(in crate::files) fn words(text: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut word = None::<String>;
    let mut quote = None;
    let mut letters = text.chars();
    while let Some(letter) = letters.next() {
        match (letter, quote) {
            ('\\', None | Some('"')) => match letters.next() {
                Some('\n' | ' ') | None => {
                    if quote.is_none() {
                        words.extend(word.take());
                    }
                }
                Some(next) => word.get_or_insert_default().push(next),
            },
            ('"' | '\'', None) => {
                quote = Some(letter);
                // Empty quotes are a word too.
                word.get_or_insert_default();
            }
            (_, Some(open)) if letter == open => quote = None,
            ('#', None) if word.is_none() => {
                letters.find(|letter| *letter == '\n');
                words.push(";".to_owned());
            }
            (' ' | '\t' | '\r', None) => words.extend(word.take()),
            ('\n' | ';' | '&' | '|', None) => words.extend(word.take().into_iter().chain([";".to_owned()])),
            _ => word.get_or_insert_default().push(letter),
        }
    }
    words.extend(word);
    words
}
