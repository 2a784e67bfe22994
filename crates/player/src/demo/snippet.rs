//! The addresses of a shared run, and the HTML that puts it into another page.

/// The suffix of the address of a story that is shown in the table.
pub(crate) const TABLE_SUFFIX: &str = "?table";

/// The parameters that only choose a view. Any other, such as a student's ID, stays out of a shared address.
const PUBLIC_PARAMETERS: [&str; 2] = ["lab", "view"];

/// What is shared. A slug and a link need no escaping.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Target {
    /// The slug of a built-in scenario.
    Example(String),
    /// A link to a run with the narrator's captions.
    Run(String),
    /// The same, shown in the table.
    TableRun(String),
    /// A link to a run with its own steps.
    Story(String),
    /// A link to a run with its own steps, shown in the table.
    TableStory(String),
}

/// The site, as one of its pages sees it.
pub(crate) struct Site {
    /// The address of that page, without its query and its fragment.
    path: String,
    /// The part of its query that others may get, with its `?`.
    query: String,
}

impl Site {
    pub(crate) fn new(address: &str) -> Self {
        let page = address.split('#').next().unwrap_or(address);
        let (path, query) = page.split_once('?').unwrap_or((page, ""));
        let is_public = |parameter: &&str| PUBLIC_PARAMETERS.contains(&parameter.split('=').next().unwrap_or_default());
        let public: Vec<&str> = query.split('&').filter(is_public).collect();
        let query = if public.is_empty() { String::new() } else { format!("?{}", public.join("&")) };
        Self { path: path.to_owned(), query }
    }

    fn folder(&self) -> &str {
        self.path.rsplit_once('/').map_or(&self.path, |(folder, _)| folder)
    }

    pub(crate) fn lab_link(&self, link: &str) -> String {
        format!("{}{}#{link}", self.path, self.query)
    }

    pub(crate) fn link(&self, target: &Target) -> String {
        match target {
            // This page has the story's link preview, and forwards to it.
            Target::Example(slug) => format!("{}/example/{slug}.html", self.folder()),
            Target::TableRun(link) | Target::TableStory(link) => format!("{}#/view/{link}{TABLE_SUFFIX}", self.path),
            Target::Run(link) | Target::Story(link) => format!("{}#/view/{link}", self.path),
        }
    }

    pub(crate) fn frame_address(&self, target: &Target) -> String {
        let parameters = match target {
            Target::Example(slug) => format!("scenario={slug}"),
            Target::Run(link) => format!("link={link}"),
            Target::TableRun(link) => format!("table&link={link}"),
            Target::Story(link) => format!("step=1&link={link}"),
            Target::TableStory(link) => format!("step=1&table&link={link}"),
        };
        // A fragment never reaches the server, which would refuse a long link.
        format!("{}/figure/index.html#{parameters}", self.folder())
    }

    /// The link inside it shows only if the script can't load.
    pub(crate) fn element(&self, target: &Target) -> String {
        let attributes = match target {
            Target::Example(slug) => format!("scenario=\"{slug}\""),
            Target::Run(link) => format!("link=\"{link}\""),
            Target::TableRun(link) => format!("table link=\"{link}\""),
            Target::Story(link) => format!("step=\"1\" link=\"{link}\""),
            Target::TableStory(link) => format!("step=\"1\" table link=\"{link}\""),
        };
        format!(
            "<script type=\"module\" src=\"{}/figure/figure.js\"></script>\n\
             <replicarium-figure {attributes}><a href=\"{}\">Open the figure</a></replicarium-figure>",
            html_escape::encode_double_quoted_attribute(self.folder()),
            html_escape::encode_double_quoted_attribute(&self.link(target))
        )
    }

    pub(crate) fn iframe(&self, target: &Target) -> String {
        format!(
            "<iframe src=\"{}\" title=\"Replicarium figure\" width=\"700\" height=\"450\" \
             style=\"max-width: 100%; border: 0\" loading=\"lazy\"></iframe>",
            html_escape::encode_double_quoted_attribute(&self.frame_address(target))
        )
    }
}

#[cfg(test)]
mod tests {
    use replicarium_scenario::Scenario;
    use replicarium_session::Session;

    use super::*;

    #[test]
    fn every_shared_address_opens_as_a_link() {
        let session = Session::from_link("#/example/chain").unwrap();
        assert_eq!(session.scenario(), Scenario::by_slug("chain").unwrap());
        let link = session.to_link();
        let runs =
            [Target::Run, Target::TableRun, Target::Story, Target::TableStory].map(|target| target(link.clone()));
        for page in ["https://example.org/", "https://example.org/example/index.html?lab&course=b/c#r3.x"] {
            let site = Site::new(page);
            let targets = runs.iter().cloned().chain([Target::Example("chain".to_owned())]);
            let addresses = targets.flat_map(|target| [site.link(&target), site.frame_address(&target)]);
            for address in addresses.chain([site.lab_link(&link)]) {
                assert_eq!(Session::from_link(&address).map(|opened| opened.to_link()), Ok(link.clone()), "{address}");
            }
        }
    }

    #[test]
    fn a_shared_address_has_nothing_of_the_student_or_their_assignment() {
        let site = Site::new("https://example.org/?assignment=week-3&lab&student=S-4711&view=diagram#/course/a");
        assert_eq!(site.lab_link("r3.x"), "https://example.org/?lab&view=diagram#r3.x");
        assert_eq!(Site::new("https://example.org/?student=1").lab_link("r3.x"), "https://example.org/#r3.x");
    }

    #[test]
    fn a_run_that_is_shared_from_the_table_is_embedded_as_a_table() {
        let site = Site::new("https://example.org/");
        let target = Target::TableRun("r3.x".to_owned());
        assert!(site.element(&target).contains("<replicarium-figure table link=\"r3.x\">"));
        assert!(site.iframe(&target).contains("index.html#table&amp;link=r3.x"));
    }

    #[test]
    fn the_figure_is_found_beside_the_page_whatever_its_address_ends_with() {
        let chain = Target::Example("chain".to_owned());
        for address in ["https://example.org/a/", "https://example.org/a/index.html?lab&course=b/c#r3.x"] {
            let site = Site::new(address);
            assert!(site.element(&chain).contains("src=\"https://example.org/a/figure/figure.js\""));
            assert!(site.iframe(&chain).contains("src=\"https://example.org/a/figure/index.html#scenario=chain\""));
        }
    }
}
