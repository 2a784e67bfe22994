//! Extracts a module's imports from its source. It parses line by line, and so relies on rustfmt's layout.

/// One name that a `use` brings in.
pub struct Import {
    /// The path, as it is written.
    pub path: Vec<String>,
    /// Its local name.
    pub name: String,
    /// Whether it is re-exported.
    pub is_public: bool,
}

/// The text of a module without comments and tests.
pub struct Source {
    pub imports: Vec<Import>,
    /// The test-only submodules that have their own files.
    tests: Vec<String>,
    /// Every name and path outside `use` declarations.
    pub paths: Vec<Vec<String>>,
    /// The methods that it calls without arguments, or passes by their paths.
    pub calls: Vec<String>,
    /// The fields of the policy that it reads.
    pub of_policy: Vec<String>,
    /// Its string literals.
    pub texts: Vec<String>,
}

impl Source {
    pub fn read(text: &str) -> Self {
        let imports = Vec::new();
        let tests = Vec::new();
        let paths_written = Vec::new();
        let texts = Vec::new();
        let mut source = Self { imports, tests, paths: paths_written, calls: Vec::new(), of_policy: Vec::new(), texts };
        let mut code = String::new();
        let is_code = |line: &&str| !line.trim_start().starts_with("//");
        let mut lines = text.lines().filter(is_code);
        while let Some(line) = lines.next() {
            if line == "#[cfg(test)]" {
                // Skip the next item: an import, a module declaration, or everything up to the closing brace.
                let declared = lines.next().unwrap_or_default();
                match declared.strip_suffix(';') {
                    Some(line) => source.tests.extend(line.split_once("mod ").map(|(_, name)| name.to_owned())),
                    None => while lines.next().is_some_and(|line| line != "}") {},
                }
                continue;
            }
            let declares = line.trim_start().split_once("use ").filter(|(_, declared)| declared.contains("::"));
            let (is_public, declared) = match declares {
                Some(("", declared)) => (false, declared),
                Some((before, declared)) if before.starts_with("pub") && before.ends_with(' ') => (true, declared),
                _ => {
                    source.paths.extend(paths(line));
                    source.calls.extend(calls(line));
                    source.of_policy.extend(fields_of("policy", line));
                    code += line;
                    code.push('\n');
                    continue;
                }
            };
            let mut whole = declared.to_owned();
            while !whole.ends_with(';') {
                whole += lines.next().expect("a declaration has an end").trim();
            }
            expand("", whole.trim_end_matches(';'), &mut |path: &str| {
                source.imports.push(Import::new(path, is_public));
            });
        }
        source.texts = texts_of(&code);
        source
    }

    /// The paths of its test-only submodules.
    pub fn tests_below(&self, path: &[String]) -> impl Iterator<Item = Vec<String>> {
        let path = path.to_vec();
        self.tests.iter().map(move |name| path.iter().chain([name]).cloned().collect())
    }

    /// Whether the module itself uses a name, apart from re-exporting it.
    pub fn mentions(&self, name: &str) -> bool {
        self.paths.iter().any(|path| path[0] == name)
    }
}

impl Import {
    fn new(written: &str, is_public: bool) -> Self {
        let (path, alias) = written.split_once(" as ").map_or((written, None), |(path, alias)| (path, Some(alias)));
        let mut path: Vec<String> = path.trim().split("::").map(str::to_owned).collect();
        if path.last().is_some_and(|last| last == "self") {
            path.pop();
        }
        let name = alias.map_or_else(|| path.last().cloned().unwrap_or_default(), str::to_owned);
        Self { path, name, is_public }
    }
}

/// Visits each path of a declaration such as `one::{Two, three::{Four, Five}}`.
fn expand(before: &str, declared: &str, visit: &mut impl FnMut(&str)) {
    let Some((outside, inside)) = declared.split_once('{') else {
        return visit(&format!("{before}{}", declared.trim()));
    };
    let inside = inside.trim_end().strip_suffix('}').expect("braces are closed");
    let before = format!("{before}{}", outside.trim());
    let mut depth = 0;
    let mut begin = 0;
    for (at, letter) in inside.char_indices().chain([(inside.len(), ',')]) {
        match letter {
            '{' => depth += 1,
            '}' => depth -= 1,
            ',' if depth == 0 => {
                let one = inside[begin..at].trim();
                if !one.is_empty() {
                    expand(&before, one, visit);
                }
                begin = at + 1;
            }
            _ => {}
        }
    }
}

/// The string literals in some code.
fn texts_of(code: &str) -> Vec<String> {
    let mut texts = Vec::new();
    let mut rest = code;
    while let Some(begin) = rest.find(['"', '\'']) {
        let (before, from) = rest.split_at(begin);
        let Some(inside) = from.strip_prefix('"') else {
            // A character literal may be a quotation mark.
            let letter = ["'\"'", "'\\''"].into_iter().find(|letter| from.starts_with(letter));
            rest = &from[letter.map_or(1, str::len)..];
            continue;
        };
        let mut is_escaped = false;
        let ends = |(_, letter): &(usize, char)| {
            let is_end = *letter == '"' && !is_escaped;
            is_escaped = *letter == '\\' && !is_escaped;
            is_end
        };
        let raw = before.ends_with("r#").then(|| inside.find("\"#"));
        let end = raw.unwrap_or_else(|| inside.char_indices().find(ends).map(|(at, _)| at));
        let (text, after) = inside.split_at(end.expect("a text has an end"));
        texts.push(text.to_owned());
        rest = &after[1..];
    }
    texts
}

/// The fields of `name` that a line accesses, as in `policy.control`.
fn fields_of<'a>(name: &'a str, line: &'a str) -> impl Iterator<Item = String> + 'a {
    let after = line.split(name).skip(1).filter_map(|rest| rest.trim_start_matches("()").strip_prefix('.'));
    after.map(|rest| rest.chars().take_while(|letter| letter.is_alphanumeric() || *letter == '_').collect())
}

fn calls(line: &str) -> impl Iterator<Item = String> + '_ {
    let methods = line.split('.').skip(1).filter_map(|rest| Some(rest.split_once("()")?.0.to_owned()));
    methods.chain(
        paths(line)
            .filter(|path| path.len() > 1 && path[0].starts_with(char::is_uppercase))
            .filter_map(|mut path| path.pop()),
    )
}

/// The names and paths of a line.
fn paths(line: &str) -> impl Iterator<Item = Vec<String>> + '_ {
    let outside_strings = line.split('"').step_by(2);
    let words = outside_strings
        .flat_map(|code| code.split(|letter: char| !letter.is_alphanumeric() && letter != '_' && letter != ':'));
    let words = words.map(|word| word.trim_matches(':')).filter(|word| !word.is_empty());
    words.map(|word| word.split("::").map(str::to_owned).collect())
}
