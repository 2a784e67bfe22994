//! The empty page that is shown until the lab or the course can be. It continues the one in `index.html`.

use yew::prelude::*;

/// What the address asks for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Destination {
    Lab,
    Course,
}

pub(crate) fn draw(destination: Destination, center: Html, spoken: &str) -> Html {
    let (heading, about) = match destination {
        Destination::Lab => {
            ("The lab", "Build a storage cluster, break it the way real clusters break, and see which copies survive.")
        }
        Destination::Course => ("The course", "Make a prediction, and then test it on a running cluster."),
    };
    html! {
        <div key="shell" class="page shell">
            <div key="bar" class="bar"></div>
            <main key="main">
                <section key="story" class="story"><h1>{ heading }</h1><p>{ about }</p></section>
                <section key="center" class="center">{ center }</section>
                <section key="panes" class="panes-shell"></section>
            </main>
            <footer key="footer"><div class="log"></div></footer>
            <div key="spoken" class="unseen" aria-live="polite" data-testid="spoken">{ spoken }</div>
        </div>
    }
}

pub(crate) fn status(text: &str) -> Html {
    html! { <p key="loading" class="loading" role="status">{ text }</p> }
}
