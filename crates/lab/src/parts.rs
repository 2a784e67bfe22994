//! The parts of the optimized lab that are downloaded on demand. They work like the [player's](replicarium_player::parts).
//!
//! The first download has the course's map and its lessons. The file `lab` has the lab's own page with its analyses,
//! `grading` the grader and the challenges, and `editor` the exercise editor.

use replicarium_player::parts::Part;
use replicarium_player::view::loading;
use yew::prelude::*;

/// Declares a part. Its functions go into the file `split_FILE.wasm`, which several parts may share.
macro_rules! part {
    ($visibility:vis $name:ident: $table:ident in $file:ident = $functions:expr) => {
        #[cfg(not(feature = "split"))]
        $visibility static $name: replicarium_player::parts::Part<$table> =
            replicarium_player::parts::Part::linked($functions);

        #[cfg(feature = "split")]
        $visibility static $name: replicarium_player::parts::Part<$table> = replicarium_player::parts::Part::new(|| {
            Box::pin(async { $file().await.map_err(|_| replicarium_player::parts::NotLoaded) })
        });

        #[cfg(feature = "split")]
        #[wasm_split_helpers::wasm_split($file, fallible)]
        fn $file() -> Result<$table, wasm_split_helpers::SplitLoaderError> {
            Ok($functions)
        }
    };
}
pub(crate) use part;

/// A card that downloads a part, and offers to try again after a failure.
pub(crate) fn wait_for<T: Copy>(part: &'static Part<T>, done: Callback<()>) -> Html {
    html! { <div key="awaited-part" class="opening-card awaited-part">{ loading::wait_for(part, done) }</div> }
}

/// The same card, in place of a page's main content.
pub(crate) fn wait_in_page<T: Copy>(part: &'static Part<T>, done: Callback<()>) -> Html {
    html! { <main key="awaited" class="awaited-page">{ wait_for(part, done) }</main> }
}
