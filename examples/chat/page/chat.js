async function Ge(i,e){let t=await fetch("api/"+i,e&&{method:"POST",body:JSON.stringify(e)});if(!t.ok)throw new Error(await t.
text());return t.json()}var li=()=>Ge("gateways"),ui=i=>Ge("sign-in",{user:i}),mi=(i,e)=>Ge("conversations",{title:i,members:e}),
fi=(i,e)=>Ge("members",{conversation:i,members:e});var pi=11;function Pn(i,e){var t=e.attributes,n,s,r,o,a;if(!(e.nodeType===pi||i.nodeType===pi)){for(var c=t.length-1;c>=
0;c--)n=t[c],s=n.name,r=n.namespaceURI,o=n.value,r?(s=n.localName||s,a=i.getAttributeNS(r,s),a!==o&&(n.prefix==="xmlns"&&
(s=n.name),i.setAttributeNS(r,s,o))):(a=i.getAttribute(s),a!==o&&i.setAttribute(s,o));for(var h=i.attributes,b=h.length-
1;b>=0;b--)n=h[b],s=n.name,r=n.namespaceURI,r?(s=n.localName||s,e.hasAttributeNS(r,s)||i.removeAttributeNS(r,s)):e.hasAttribute(
s)||i.removeAttribute(s)}}var $e,En="http://www.w3.org/1999/xhtml",T=typeof document>"u"?void 0:document,Dn=!!T&&"conten\
t"in T.createElement("template"),Cn=!!T&&T.createRange&&"createContextualFragment"in T.createRange();function An(i){var e=T.
createElement("template");return e.innerHTML=i,e.content.childNodes[0]}function _n(i){$e||($e=T.createRange(),$e.selectNode(
T.body));var e=$e.createContextualFragment(i);return e.childNodes[0]}function In(i){var e=T.createElement("body");return e.
innerHTML=i,e.childNodes[0]}function qn(i){return i=i.trim(),Dn?An(i):Cn?_n(i):In(i)}function Ke(i,e){var t=i.nodeName,n=e.
nodeName,s,r;return t===n?!0:(s=t.charCodeAt(0),r=n.charCodeAt(0),s<=90&&r>=97?t===n.toUpperCase():r<=90&&s>=97?n===t.toUpperCase():
!1)}function Rn(i,e){return!e||e===En?T.createElement(i):T.createElementNS(e,i)}function Nn(i,e){for(var t=i.firstChild;t;){
var n=t.nextSibling;e.appendChild(t),t=n}return e}function Ot(i,e,t){i[t]!==e[t]&&(i[t]=e[t],i[t]?i.setAttribute(t,""):i.
removeAttribute(t))}var gi={OPTION:function(i,e){var t=i.parentNode;if(t){var n=t.nodeName.toUpperCase();n==="OPTGROUP"&&
(t=t.parentNode,n=t&&t.nodeName.toUpperCase()),n==="SELECT"&&!t.hasAttribute("multiple")&&(i.hasAttribute("selected")&&!e.
selected&&(i.setAttribute("selected","selected"),i.removeAttribute("selected")),t.selectedIndex=-1)}Ot(i,e,"selected")},
INPUT:function(i,e){Ot(i,e,"checked"),Ot(i,e,"disabled"),i.value!==e.value&&(i.value=e.value),e.hasAttribute("value")||i.
removeAttribute("value")},TEXTAREA:function(i,e){var t=e.value;i.value!==t&&(i.value=t);var n=i.firstChild;if(n){var s=n.
nodeValue;if(s==t||!t&&s==i.placeholder)return;n.nodeValue=t}},SELECT:function(i,e){if(!e.hasAttribute("multiple")){for(var t=-1,
n=0,s=i.firstChild,r,o;s;)if(o=s.nodeName&&s.nodeName.toUpperCase(),o==="OPTGROUP")r=s,s=r.firstChild,s||(s=r.nextSibling,
r=null);else{if(o==="OPTION"){if(s.hasAttribute("selected")){t=n;break}n++}s=s.nextSibling,!s&&r&&(s=r.nextSibling,r=null)}
i.selectedIndex=t}}},we=1,vi=11,yi=3,bi=8;function K(){}function Ln(i){if(i)return i.getAttribute&&i.getAttribute("id")||
i.id}function Fn(i){return function(t,n,s){if(s||(s={}),typeof n=="string")if(t.nodeName==="#document"||t.nodeName==="HT\
ML"){var r=n;n=T.createElement("html"),n.innerHTML=r}else if(t.nodeName==="BODY"){var o=n;n=T.createElement("html"),n.innerHTML=
o;var a=n.querySelector("body");a&&(n=a)}else n=qn(n);else n.nodeType===vi&&(n=n.firstElementChild);var c=s.getNodeKey||
Ln,h=s.onBeforeNodeAdded||K,b=s.onNodeAdded||K,k=s.onBeforeElUpdated||K,ye=s.onElUpdated||K,te=s.onBeforeNodeDiscarded||
K,ie=s.onNodeDiscarded||K,bt=s.onBeforeElChildrenUpdated||K,wt=s.skipFromChildren||K,Re=s.addChild||function(d,l){return d.
appendChild(l)},be=s.childrenOnly===!0,ne=Object.create(null),Ne=[];function Le(d){Ne.push(d)}function ai(d,l){if(d.nodeType===
we)for(var w=d.firstChild;w;){var f=void 0;l&&(f=c(w))?Le(f):(ie(w),w.firstChild&&ai(w,l)),w=w.nextSibling}}function Fe(d,l,w){
te(d)!==!1&&(l&&l.removeChild(d),ie(d),ai(d,w))}function kt(d){if(d.nodeType===we||d.nodeType===vi)for(var l=d.firstChild;l;){
var w=c(l);w&&(ne[w]=l),kt(l),l=l.nextSibling}}kt(t);function xt(d){b(d);for(var l=d.firstChild;l;){var w=l.nextSibling,
f=c(l);if(f){var v=ne[f];v&&Ke(l,v)?(l.parentNode.replaceChild(v,l),je(v,l)):xt(l)}else xt(l);l=w}}function Tn(d,l,w){for(;l;){
var f=l.nextSibling;(w=c(l))?Le(w):Fe(l,d,!0),l=f}}function je(d,l,w){var f=c(l);if(f&&delete ne[f],!w){var v=k(d,l);if(v===
!1||(v instanceof HTMLElement&&(d=v,kt(d)),i(d,l),ye(d),bt(d,l)===!1))return}d.nodeName!=="TEXTAREA"?Mn(d,l):gi.TEXTAREA(
d,l)}function Mn(d,l){var w=wt(d,l),f=l.firstChild,v=d.firstChild,se,H,re,Ue,G;e:for(;f;){for(Ue=f.nextSibling,se=c(f);!w&&
v;){if(re=v.nextSibling,f.isSameNode&&f.isSameNode(v)){f=Ue,v=re;continue e}H=c(v);var Be=v.nodeType,$=void 0;if(Be===f.
nodeType&&(Be===we?(se?se!==H&&((G=ne[se])?re===G?$=!1:(d.insertBefore(G,v),H?Le(H):Fe(v,d,!0),v=G,H=c(v)):$=!1):H&&($=!1),
$=$!==!1&&Ke(v,f),$&&je(v,f)):(Be===yi||Be==bi)&&($=!0,v.nodeValue!==f.nodeValue&&(v.nodeValue=f.nodeValue))),$){f=Ue,v=
re;continue e}H?Le(H):Fe(v,d,!0),v=re}if(se&&(G=ne[se])&&Ke(G,f))w||Re(d,G),je(G,f);else{var Mt=h(f);Mt!==!1&&(Mt&&(f=Mt),
f.actualize&&(f=f.actualize(d.ownerDocument||T)),Re(d,f),xt(f))}f=Ue,v=re}Tn(d,v,H);var di=gi[d.nodeName];di&&di(d,l)}var S=t,
He=S.nodeType,ci=n.nodeType;if(!be){if(He===we)ci===we?Ke(t,n)||(ie(t),S=Nn(t,Rn(n.nodeName,n.namespaceURI))):S=n;else if(He===
yi||He===bi){if(ci===He)return S.nodeValue!==n.nodeValue&&(S.nodeValue=n.nodeValue),S;S=n}}if(S===n)ie(t);else{if(n.isSameNode&&
n.isSameNode(S))return;if(je(S,n,be),Ne)for(var St=0,On=Ne.length;St<On;St++){var Tt=ne[Ne[St]];Tt&&Fe(Tt,Tt.parentNode,
!1)}}return!be&&S!==t&&t.parentNode&&(S.actualize&&(S=S.actualize(t.ownerDocument||T)),t.parentNode.replaceChild(S,t)),S}}
var jn=Fn(Pn),wi=jn;function m(i,e={},...t){let n=document.createElement(i);for(let[s,r]of Object.entries(e))r!==!1&&r!==void 0&&n.setAttribute(
s,String(r));return n.append(...t.filter(s=>!!s)),n}var W=i=>Object.keys(i).filter(e=>i[e]).join(" "),u=(i,e)=>i.querySelector(
e),We=i=>document.importNode(u(document,"#"+i).content.firstElementChild,!0);function ke(i,e){wi(i,m(i.localName,{},...e),
{childrenOnly:!0,getNodeKey:t=>t instanceof HTMLElement?t.dataset.key:void 0,onBeforeElUpdated(t,n){return n.toggleAttribute(
"open",t.hasAttribute("open")),!t.isEqualNode(n)}})}function C(i,e){i.textContent!==e&&(i.textContent=e)}function Ve(i,e){
i.addEventListener("click",t=>{let n=t.target.closest("button");n&&e(n.dataset)})}async function Pt(i,e){let t=i.querySelectorAll(
"button");t.forEach(n=>n.disabled=!0);try{await e(),u(i,".error").textContent=""}catch(n){u(i,".error").textContent=n.message}
t.forEach(n=>n.disabled=!1)}function ze(i,e){i.onsubmit=t=>{t.preventDefault(),Pt(i,()=>e(n=>String(new FormData(i).get(
n)).trim()))}}function Je(i,e){return e.dataset.colour=String([...i].reduce((t,n)=>(t*31+n.codePointAt(0))%1009,0)%6),e}var Hn=new TextEncoder,Un=new TextDecoder,oe=i=>Hn.encode(i);function xe(i){let e="";for(let t of typeof i=="string"?oe(
i):i)e+=String.fromCharCode(t);return btoa(e)}function Et(i=""){let e=atob(i),t=new Uint8Array(e.length);for(let n=0;n<t.
length;n++)t[n]=e.charCodeAt(n);return t}function Se(i){return i.length/4*3-(i.endsWith("==")?2:i.endsWith("=")?1:0)}var ki=i=>Et(
i.payload),j=i=>Un.decode(ki(i)),g=i=>Number(i??0),p=i=>g(i?.seq_id),A=(i="")=>i.split("#",1)[0]||i;function Dt(i){let[e="",
t=""]=/\.(\d+)/.exec(i)??[];return BigInt(Date.parse(i.replace(e,"")))*1000000n+BigInt(t.padEnd(9,"0").slice(0,9))}var Qe=i=>i?
Date.parse(i):0;function Q(i,e){for(let t=0,n=Math.min(i.length,e.length);t<n;t++)if(i.charCodeAt(t)!==e.charCodeAt(t))return i.
codePointAt(t)-e.codePointAt(t);return i.length-e.length}var x=class extends Error{constructor(t,n,s){super(n,s);this.reason=t}reason;name="DeviceError"};function _(i,e){return i instanceof
x?i:new x(e,String(i),{cause:i})}var ae=()=>new x("CLOSED","the device is closed"),I=(i="the device is not connected")=>new x(
"OFFLINE",i);var Te=class{#e;constructor(e){this.#e=Array.from(e,t=>t.charCodeAt(0))}raw(e){for(let t of e)this.#e.push(t);return this}fixed(e,t){
let n=atob(e??"");for(let s=0;s<t;s++)this.#e.push(n.charCodeAt(s)||0);return this}u32(e){return this.#e.push(e>>>24,e>>>
16,e>>>8,e),this}u64(e=0n){let t=BigInt(e);return this.u32(Number(BigInt.asUintN(32,t>>32n))).u32(Number(BigInt.asUintN(
32,t)))}text(e=""){let t=oe(e);return this.u32(t.length).raw(t)}async hash(e){return xe((await xi(new Uint8Array(this.#e))).
subarray(0,e))}};async function xi(i){let e=globalThis.process?.getBuiltinModule?.("node:crypto");return e?.hash?e.hash(
"sha256",i,"buffer"):new Uint8Array(await crypto.subtle.digest("SHA-256",i))}var Me=i=>new Te(`tidemark timeline 1
`).raw(oe(i)).hash(16);async function ce(i){if(i.revision)return i.revision.original_content_hash??"";let e=Object.entries(
i.attributes??{}).sort(([n],[s])=>Q(n,s)),t=new Te(`tidemark content 1
`).text(i.sender).text(i.type).u32(e.length);for(let[n,s]of e)t.text(n).text(s);return i.client_time?t.raw([1]).u64(Dt(i.
client_time)):t.raw([0]),t.raw(await xi(Et(i.payload))).hash(32)}async function Bn(i,e){let{source:t,revises:n}=e;if(!t&&
n?.compacted)return e.digest??"";let s=new Te(`tidemark ${t?"reference":n?"revision":"message"} 1
`);return s.fixed(i,16).u64(e.seq_id).u64(e.server_time?Dt(e.server_time):1n<<63n).text(e.message_id),t?s.text(t.timeline).
u64(t.seq_id).fixed(t.digest,16):n?s.text(e.sender).u64(n.seq_id).u64(n.revision).fixed(n.content_hash,32):s.fixed(await ce(
e),32).raw([0]),s.hash(16)}async function Ye(i,e){let t=await Bn(i,e).catch(()=>"");return!!t&&t===e.digest}var y=(i,e=Number.MAX_SAFE_INTEGER)=>({first:i,last:e});function q(i,e){for(let t=0,n=i.length;t<n;){let s=t+n>>>1,r=i[s];
if(r.last<e)t=s+1;else if(r.first>e)n=s;else return r}}function Oe(i,e){return e.last<e.first||(q(i,e.first)?.last??-1)>=
e.last}function R(i,e){if(e.last<e.first)return i;let t=[],n=[];for(let s of i)s.last+1<e.first?t.push(s):s.first>e.last+
1?n.push(s):e=y(Math.min(s.first,e.first),Math.max(s.last,e.last));return[...t,e,...n]}function V(i,e){if(e.last<e.first)
return i;let t=[];for(let n of i)n.first<e.first&&t.push(y(n.first,Math.min(n.last,e.first-1))),n.last>e.last&&t.push(y(
Math.max(n.first,e.last+1),n.last));return t}function Ct(i,e){return i.map(t=>y(Math.max(t.first,e.first),Math.min(t.last,
e.last))).filter(t=>t.first<=t.last)}var Pe="a",Si=i=>"t"+i,Y=(i,e)=>`m${i}${Ti(e)}`,At=i=>"o"+Ti(i),Ti=i=>i.toString(16).padStart(16,"0");async function de(i,e,t){
return(await i.scan(e,t)).map(([n,s])=>{try{let r=JSON.parse(s);if(r?.constructor!==Object)throw new TypeError("no objec\
t");return r}catch(r){throw le(`the record ${JSON.stringify(n)} cannot be read`,r)}})}function le(i,e){return new x("COR\
RUPT","the local store is damaged: "+i,{cause:e})}var Xe=()=>new x("NEWER","the local store was written by a newer versi\
on");async function Mi(i,e,t){let[n]=await de(i,Pe,Pe),s=n??{layout:t.length,reader:e,history:""},r=()=>({deletes:[],puts:new Map(
[[Pe,JSON.stringify(s)]])});if(n||await i.commit(r()),s.reader!==e)throw new x("OTHER_ACCOUNT","the local store belongs \
to another account: "+s.reader);if(!(s.layout>=0&&s.layout<=t.length))throw Xe();for(let o of t.slice(s.layout)){s.layout++;
let a=r();await o(i,a),await i.commit(a)}return s}var Ze=i=>i.commit({deletes:[["","\uFFFF"]],puts:new Map});var M={Background:0,Followed:1,OnScreen:2},O={NoDoubt:0,Suspected:1,Restored:2};function X(i,e=0){return{id:i,priority:M.
Background,intervals:[],floor:1,complete:e,digest:"",announced:e,read:0,readAcked:0,delivered:e,unread:0,counted:e,stale:!1,
consumed:e,activityMillis:0,doubt:O.NoDoubt,listed:!1,fromNow:!1}}var U=-1/0;function tt(i,e){return Object.assign(X(i.id),i,{saved:e,parked:new Map,holeSince:U,lastPush:U,wanted:[],revised:void 0,
uncounted:!1,overtaken:!1,subscribed:!1,refused:!1,unfollowable:!1,unackable:!1})}var L=i=>i.doubt!==O.NoDoubt||i.fromNow;
function P(i){i.doubt||=O.Suspected}function Ee(i,{type:e="",payload:t="",attributes:n={}}){return{...i,type:e,payload:t,
attributes:n}}var _t=i=>!i.source&&!!i.revises,et=class{constructor(e,t,n){this.config=e;this.store=t;this.account=n;this.
inbox="inbox/"+e.user}config;store;account;stats={pulls:0,differences:0,strangers:0};timelines=new Map;pending=new Set;parked=0;outbox=[];link;inbox;now=0;out;batch;touched=new Set;written=new Map;get reader(){
return this.account.reader}change(e=""){let t=this.timelines.get(e);return t&&this.touched.add(t),t}async create(e,t){let n=tt(
X(e,t));return n.stale=e!==this.inbox,t===0&&(n.digest=await Me(e)),this.timelines.set(e,n),this.touched.add(n),n}emit(e){
this.out.events.push(e)}wakeAt(e){this.out.wake=Math.min(e,this.out.wake??e)}async read(e,t){let n=this.written.get(e.id),
s=[],r;for(let o of Ct(e.intervals,t))for(let a=o.first;a<=o.last;a++){let c=n?.get(a)??(r??=await this.#e(e.id,a,t.last)).
get(a);if(!c)throw le(`message ${a} of ${e.id} is missing`);s.push(c)}return s}async#e(e,t,n){let s=await de(this.store,
Y(e,t),Y(e,n));return new Map(s.map(r=>[p(r),r]))}async get(e,t){return q(e.intervals,t)&&(await this.read(e,y(t,t)))[0]}put(e,t){
let n=p(t);this.written.has(e.id)||this.written.set(e.id,new Map),this.written.get(e.id).set(n,_t(t)||this.refersToConversation(
t)?Ee(t,{}):t),e.intervals=R(e.intervals,y(n,n))}refersToConversation(e){return!!e.source?.timeline?.startsWith(this.config.
conversations||"conv/")}drop(e,t){if(Ct(e.intervals,t).length===0)return;e.intervals=V(e.intervals,t),this.batch.deletes.
push([Y(e.id,t.first),Y(e.id,t.last)]);let n=this.written.get(e.id);n?.forEach((s,r)=>q(e.intervals,r)||n.delete(r))}};var De=1e3,it=class{lastId=0;waiting=new Map;busy=new Set;greeted=!1;live=!1;listed=!1;pageToken="";unlisted=new Map;pausedUntil=U;ackAt};
function E(i,e,t,n){let s=i.link;s.busy.add(e),s.waiting.set(++s.lastId,r=>(s.busy.delete(e),n(r))),i.out.frames.push({id:String(
s.lastId),...t})}function N(i,e){i.link.pausedUntil=Math.max(i.link.pausedUntil,i.now+(e?.retry_after_millis||De))}function Z(i){
return!i||i.retry_after_millis!==void 0||(i.status??0)>=500||i.status===401}function ue(i,e,t){if(t?.title==="DIVERGED")
P(e);else if(t?.title==="HISTORY_CHANGED")i.link.greeted=!1,N(i,t);else if(Z(t))N(i,t);else return i.emit({kind:"refused",
timeline:e.id,reason:t?.title??""}),!0;return!1}function Di(i){let e=[i].flat(),t=Math.floor(Math.random()*e.length);return()=>e[t++%e.length].replace(/\/$/,"")}var me=class extends x{constructor(t){
super(t.title??"",`${t.title}: ${t.detail}`);this.problem=t}problem},Gn=3e4,Oi=1e4,$n=25e3,Pi=8,Ei=2**40,nt=class{constructor(e,t){
this.options=e;this.owner=t;this.#v(Gn),this.#f().catch(n=>this.end(n))}options;owner;#e=new Set;#i=new Map;#n=[];#t;#s=!1;#r=Ei;#o=0;#a;#c;async#f(){
let{user:e,device:t,appVersion:n,dial:s}=this.options,r=await this.options.token?.();this.#s||(this.#t=s({frame:o=>this.#g(
o),closed:o=>this.end(o)}),this.#h({hello:{user:e,device:t,token:r,app_version:n}},o=>{if(!o.welcome)return this.end(I("\
the gateway has sent no welcome"));this.owner.welcomed(),this.#m(Math.min(Math.max(o.welcome.heartbeat_millis??0,100),$n)),
this.#y(o.welcome)}))}get dialled(){return!!this.#t}end(e){if(!this.#s){this.#s=!0,this.#e.forEach(clearTimeout),this.#t?.
close();for(let t of this.#n.splice(0))t.answered();this.owner.ended(_(e,"OFFLINE"))}}send(e){this.#s||this.#t.send(e)}call(e){
return new Promise((t,n)=>{if(this.#s)throw I();let s={request:e,answered:r=>r?t(r):n(I())};this.#n.push(s)<=Pi&&this.#l(
this.#n.length-1)})}#l(e){let t=this.#n[e];t&&this.#h(t.request,n=>{this.#n.splice(this.#n.indexOf(t),1),this.#l(Pi-1),t.
answered(n)})}watch(e){let t=this.#c;this.#c=e,t||this.#u()}#u(){let e=this.#c;this.#h({watch:e},({problem:t})=>{t&&Z(t)?
this.#p(De,()=>this.#u()):this.#c!==e?this.#u():this.#c=void 0})}probe(){let e=Date.now(),t=this.#t.pongTime??Oi;this.#v(
t);let n=this.#h({ping:{}},({pong:s={}})=>this.#d(e,s));this.#p(t,()=>this.#i.delete(n))}#g(e){if(this.#s)return;if(this.#o++,
e.goodbye)return this.end(new me(e.goodbye));let t=g(e.id);if(t<Ei)return this.owner.frame(e);let n=this.#i.get(t);this.#i.
delete(t),n?.(e)}#h(e,t){let n=++this.#r;return this.#i.set(n,t),this.send({...e,id:String(n)}),n}#p(e,t){if(this.#s)return;
let n=setTimeout(()=>this.#e.delete(n)&&t(),Math.min(e,2**31-1));this.#e.add(n)}#v(e){let t=this.#o;this.#p(e,()=>this.#o===
t&&this.end(I("the gateway is silent")))}#m(e){let t=Date.now()+e;this.probe(),this.#p(e,()=>{Date.now()>t+e+Oi?this.end(
I("the device has slept")):this.#m(e)})}#d(e,t){let n=Math.abs(Date.now()-e)/2,s=this.#t.clockStep??1,r=Math.round(g(t.clock_millis)+
s/2-e-n),o=Math.ceil(n+s/2)+1,a=this.#a,c=a&&Math.abs(r-a.clockOffset)>o+a.clockError;g(t.clock_millis)&&(!a||o<=a.clockError||
c)&&(this.#a={clockOffset:r,clockError:o}),this.owner.pong(!!t.cluster_available,this.#a)}#y({expires_in_millis:e}){let{
token:t}=this.options;if(e===void 0||!t)return;let n=g(e)/2,s=o=>this.#y(o?.welcome??{expires_in_millis:String(n)}),r=async()=>this.#h(
{renew:await t()},s);this.#p(Math.max(n,100),()=>r().catch(()=>s()))}};var Kn=1e3,Ci=3e4,st=class{constructor(e,t){this.options=e;this.subscriber=t;let{signal:n}=this.#o;globalThis.addEventListener?.(
"online",()=>this.#a(!0),{signal:n}),globalThis.addEventListener?.("offline",()=>this.#a(!1),{signal:n}),globalThis.document?.
addEventListener("visibilitychange",()=>document.hidden||this.#c(),{signal:n}),this.#g()}options;subscriber;status={phase:"\
connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#e;#i;#n=0;#t;#s=!0;#r=!1;#o=new AbortController;setOnline(e){
this.#s=e,this.#f(e?"connecting":"offline")}fail(e){this.#o.abort(),this.#f("failed",e)}watch(e){this.#t=e,this.status.phase===
"online"&&this.#e.watch(e)}async call(e){if(this.status.phase!=="online")throw I();return this.#e.call(e)}#a(e){this.#s&&
this.status.phase!=="stopped"&&this.#f(e?"connecting":"offline")}#c(){this.status.phase==="online"?this.#e.probe():this.
status.phase==="connecting"&&!this.#e&&this.#f("connecting")}#f(e,t){this.status.phase!=="failed"&&(this.#e?.end(I()),clearTimeout(
this.#i),this.#n=0,this.#l(e,t),e==="connecting"&&this.#g())}#l(e,t){this.#u({phase:e,error:t&&{reason:t.reason,message:t.
message}})}#u(e){this.status={...this.status,...e},this.subscriber.statusChanged()}#g(){let e=Date.now(),t=new nt(this.options,
{welcomed:()=>{this.#u({phase:"online",error:void 0,clusterAvailable:!0}),this.subscriber.connected(t),this.#t&&t.watch(
this.#t)},frame:n=>this.subscriber.frame(n),pong:(n,s)=>this.#u({clusterAvailable:n,...s}),ended:n=>{this.#e=void 0,this.
status.phase==="online"?this.subscriber.disconnected():this.#r||=t.dialled&&!(n instanceof me),Date.now()-e>Ci&&(this.#n=
0),this.#h(n)}});this.#e=t}#h(e){let t=e instanceof me?e.problem:void 0;if(t?.title==="REPLACED"&&this.#r)this.#r=!1;else if(!Z(
t)||t?.status===401&&!this.options.token)return this.#l("stopped",e);let n=Math.random()*Math.min(Kn*2**this.#n++,Ci);this.#l(
"connecting",e),this.#i=setTimeout(()=>this.#g(),t?.retry_after_millis??n)}};var Wn=8,Vn=131072;function fe(i,e,t){return i.outbox.find(n=>n.timeline===e&&n.id===t)}var Ai=i=>(i.outbox.at(-1)?.order??
0)+1;function It(i,e){let{kind:t,id:n,timeline:s,target:r=0,type:o="",payload:a="",attributes:c,clientTime:h=""}=e,b={kind:t,
id:n,timeline:s,target:r,type:o,payload:a,attributes:{...c},clientTime:h,order:Ai(i),state:"queued",seqId:0,reason:"",attempts:0,
sinceMillis:i.now,maybe:!1};return i.outbox.push(b),he(i,b,"queued"),b}function he(i,e,t){e.state=t,i.batch.puts.set(At(
e.order),JSON.stringify(e)),i.emit({kind:"outbox",timeline:e.timeline,operation:{...e}})}var ee=(i,e)=>he(i,e,e.maybe?"u\
nknown":"queued");function qt(i,e,t){e.reason=t,he(i,e,e.maybe?"unknown":"rejected")}function Ce(i,e){let t=At(e.order);
i.outbox=i.outbox.filter(n=>n!==e),i.batch.puts.delete(t),i.batch.deletes.push([t,t]),i.emit({kind:"removed",timeline:e.
timeline,operation:{...e}})}async function _i(i,e,t){let n=fe(i,e.id,t.message_id);n&&n.state!=="sent"&&(n.maybe||n.state===
"sending")&&t.sender===i.reader&&await zn(n,t)&&(n.seqId=p(t),n.reason="",he(i,n,"sent")),rt(i,e)}async function zn(i,e){
if(i.target!==p(e.revises))return!1;let t=Ee({sender:e.sender,client_time:i.clientTime},i);return i.kind!=="append"||await ce(
e)===await ce(t)}function rt(i,e){for(let t of i.outbox)t.timeline===e.id&&t.state==="sent"&&t.seqId<=e.complete&&Ce(i,t)}
function Ii(i){for(let e of i.outbox)e.state==="sent"&&(e.seqId=0,e.maybe=!0,ee(i,e))}function Rt(i,e,t,n,s=""){let r=[];
for(let o of i.outbox)o.timeline!==e.id||o.reason||o.state==="sending"||(o.state==="sent"?Ce(i,o):o.target>t?qt(i,o,"DIV\
ERGED"):n.length>0&&r.push(o));for(let{message_id:o="",type:a,payload:c,attributes:h,client_time:b}of n){if(fe(i,e.id,o))
continue;let k=It(i,{kind:"append",id:o,timeline:e.id,type:a,payload:c,attributes:h,clientTime:b});k.maybe=!0,k.reason=s,
ee(i,k)}for(let o of r){let a=Ai(i);Ce(i,o),o.order=a,i.outbox.push(o),ee(i,o)}}function Nt(i){i.link=void 0;for(let e of i.
outbox)e.state==="sending"&&(e.maybe=!0,ee(i,e))}var qi=i=>!i.reason&&(i.state==="queued"||i.state==="unknown");function Ri(i){
let{maxAttempts:e=0,maxAgeMillis:t=0}=i.config;for(let n of i.outbox.filter(qi)){let s=n.sinceMillis+t;e>0&&n.attempts>=
e||t>0&&i.now>=s?qt(i,n,"GAVE_UP"):t>0&&i.wakeAt(s)}}function Ni(i){let e=i.outbox.filter(t=>t.state==="sending");for(let t of i.
outbox){let n=i.timelines.get(t.timeline),s=e.some(o=>o.timeline===n.id)||n.doubt!==O.NoDoubt&&!n.refused;if(!qi(t)||s)continue;
let r=e.reduce((o,a)=>o+Se(a.payload),Se(t.payload));if(e.length>=Wn||e.length>0&&r>Vn)return;e.push(t),t.attempts++,he(
i,t,"sending"),E(i,"outbox",Jn(t,i.reader),o=>Qn(i,t,o))}}function Jn(i,e){let t={timeline:i.timeline,message_id:i.id,sender:e},
n={type:i.type,payload:i.payload,attributes:i.attributes};return i.kind==="append"?{append:{...t,...n,client_time:i.clientTime||
void 0,fan_out:{recipients:!0}}}:{revise:{...t,seq_id:String(i.target),...i.kind==="edit"?{content:n}:{redact:!0}}}}function Qn(i,e,{
append:t,revise:n,problem:s}){if(e.state!=="sending")return;let r=p(t??n);if(r>0){let o=i.change(e.timeline);e.seqId=r,o.
announced=Math.max(o.announced,r),he(i,e,"sent"),rt(i,o)}else Z(s)?(e.maybe||=s?.retry_after_millis===void 0||s.title===
"OUTCOME_UNKNOWN",N(i,s),ee(i,e)):(e.maybe&&=s?.title!=="MESSAGE_ID_CONFLICT",qt(i,e,s?.title??""))}var Li=400;function Fi(i,e,t){return!t.revises&&!t.revision?.redacted&&!t.source?.gone&&p(t)>e.read&&A(t.sender)!==i.config.
user}function ji(i,e,t){let n=p(t);if(!(n<=e.counted||e.id===i.inbox)){if(n!==e.counted+1||t.revises?.redacted){e.uncounted=
!0;return}Fi(i,e,t)&&e.unread++,e.counted=n}}async function Hi(i,e,t){let n=y(Math.max(e.read+1,e.floor),t);if(Oe(e.intervals,
n))return(await i.read(e,n)).filter(s=>Fi(i,e,s)).length}async function Ui(i,e){if(!e.uncounted||e.id===i.inbox)return;let t=Math.
max(e.complete,e.counted),n=await Hi(i,e,t);n===void 0?e.stale=!0:(e.unread=n,e.counted=t),e.uncounted=!1}async function Lt(i,e,t){
let n=g(t.read_seq_id);e.readAcked=Math.max(e.readAcked,n),n>e.read&&(e.read=n,e.uncounted=e.overtaken=!0),await z(i,e,g(
t.floor_seq_id))}async function Bi(i,e,t=0){let n=g(e.last_seq_id),s=i.change(e.timeline)??await i.create(e.timeline??"",
n);if(n<t&&P(s),L(s)||s.id===i.inbox)return s;s.announced=Math.max(s.announced,n),s.activityMillis||=Qe(e.last_server_time);
let r=g(e.read_seq_id);if(!s.overtaken&&s.readAcked>=s.read&&r<s.read&&(s.read=s.readAcked=r),s.stale=s.overtaken||n<s.complete||
r<s.read&&!s.unackable,await Lt(i,s,e),s.stale)return s;let o=await Hi(i,s,n);return o!==void 0&&o!==g(e.unread)&&!s.unackable&&
P(s),s.unread=g(e.unread),s.counted=n,s.uncounted=!1,s}function Gi(i){for(let e of i)e.overtaken=!1;return new Map(i.map(
e=>[e.id,e.announced]))}function $i(i){let e=i.link;e.pageToken||(e.listed=!0,e.unlisted=Gi([...i.timelines.values()]));
let t={reader:i.config.user,page_size:Li,page_token:e.pageToken};e.pageToken="",E(i,"count",{list_cursors:t},async({list_cursors:n,
problem:s})=>{if(!n)return e.listed=!1,N(i,s);Ae(i,n.history);for(let r of n.cursors??[]){let o=await Bi(i,r,e.unlisted.
get(r.timeline));o.listed=!0,e.unlisted.delete(o.id)}if(e.pageToken=n.next_page_token??"",!e.pageToken)for(let r of e.unlisted.
keys()){let o=i.change(r);r!==i.inbox&&(o.listed=!1,o.stale=!0)}})}function Ft(i,e){let t=Gi(e.slice(0,Li)),n={reader:i.
config.user,timelines:[...t.keys()]};E(i,"count",{list_cursors:n},async({list_cursors:s,problem:r})=>{if(!s)return N(i,r);
Ae(i,s.history),i.link.greeted=!0;for(let o of s.cursors??[])t.has(o.timeline)&&await Bi(i,o,t.get(o.timeline));for(let o of s.
failed??[]){let a=i.change(o.timeline);a&&t.get(a.id)?P(a):a&&(a.stale=!1)}})}var Yn=1024;async function Ki(i,e){let t=e.head??e.caught_up??e.trimmed;if(e.messages)for(let n of e.messages.messages??
[]){let s=jt(i,n.timeline);s&&await ot(i,s,{message:n})}else if(t){let n=jt(i,t.timeline);n&&await(e.head?Zn:e.caught_up?
es:z)(i,n,p(t))}else if(e.ended){let n=jt(i,e.ended.metadata?.timeline);if(!n)return;n.subscribed=!1,n.unfollowable=ue(i,
n,e.ended),i.link.live||=n.unfollowable&&n.id===i.inbox}else(e.receipt||e.signal||e.presence)&&(e.receipt?.reader===i.config.
user&&await Xn(i,e.receipt),i.emit({kind:"news",frame:e}))}async function Xn(i,e){let t=i.change(e.timeline);t?await Lt(
i,t,e):i.link.listed=!1}function jt(i,e){let t=i.change(e);return!t&&e!=="broadcast"&&i.stats.strangers++,t}function Zn(i,e,t){
e.announced=Math.max(e.announced,t),e.id===i.inbox&&(i.link.listed=!1)}async function es(i,e,t){e.fromNow&&(e.fromNow=!1,
e.complete=e.delivered=e.consumed=t,t>0&&(e.digest=""),await _e(i,e)),e.announced=Math.max(e.announced,t),e.id===i.inbox&&
(i.link.live=!0)}async function ot(i,e,t){let n=p(t.message);if(n<=e.complete)return;if(e.announced=Math.max(e.announced,
n),n===e.complete+1&&!L(e))return await Wi(i,e,t),_e(i,e);e.lastPush=i.now;let s=e.parked.get(n);(s?s.derived:i.parked<Yn)&&
(e.parked.set(n,t),s||i.parked++)}async function _e(i,e){for(let t;!L(e)&&(t=e.parked.get(e.complete+1));)e.parked.delete(
e.complete+1),i.parked--,await Wi(i,e,t);pe(i,e,e.complete)}function pe(i,e,t=1/0){for(let n of e.parked.keys())n<=t&&e.
parked.delete(n)&&i.parked--}async function Wi(i,e,{message:t,derived:n}){if(!(e.digest&&await Ye(e.digest,t))){if(n)return;
if(e.digest)return Vi(i,e,p(t))}if(e.complete=p(t),e.digest=t.digest??"",i.put(e,t),ji(i,e,t),await _i(i,e,t),i.refersToConversation(
t))return ts(i,t);if(_t(t))return is(i,e,t);e.activityMillis=Math.max(e.activityMillis,Qe(t.server_time)),i.emit({kind:"\
arrived",timeline:e.id,new:t})}function Vi(i,e,t){i.stats.differences++,i.emit({kind:"damaged",timeline:e.id,to:t}),P(e)}
async function ts(i,{source:e={},...t}){let n=i.change(e.timeline);if(e.gone){n&&p(e)>=n.floor&&P(n);return}n??=await i.
create(e.timeline,Math.max(1,p(e))-1),n.refused=!1;let s={...t,timeline:n.id,seq_id:e.seq_id,digest:e.digest};await ot(i,
n,{message:s,derived:!0})}async function is(i,e,t){let n=t.revises,s=await i.get(e,p(n));!s&&i.link.busy.has("pull")&&(e.
revised??=new Set).add(p(n));let r=n.redacted||!(n.superseded||n.gone||n.compacted);if(!s||!r||g(s.revision?.revision)>=
g(n.revision))return;let o=Ee(s,t);o.revision={revision:n.revision,time:t.server_time,seq_id:t.seq_id,redacted:!!n.redacted,
original_content_hash:await ce(s)},i.put(e,o),i.emit({kind:"revised",timeline:e.id,old:s,new:o})}async function z(i,e,t){
if(t<=e.floor)return;i.emit({kind:"trimmed",timeline:e.id,from:e.floor,to:t});let n=y(1,t-1);i.drop(e,n),e.floor=t,e.wanted=
V(e.wanted,n),e.uncounted=e.overtaken=!0,e.complete<n.last&&(e.complete=n.last,e.announced=Math.max(e.announced,n.last),
e.digest="",rt(i,e),await _e(i,e))}async function zi(i,e,t,n){let s=[];for(let[r,o]of t.entries()){let a=p(o);if(r>0&&(n=
p(t[r-1])===a-1?t[r-1].digest:""),!(L(e)||!q(e.wanted,a)||q(e.intervals,a)||e.revised?.has(a))){if(!await ns(i,e,o,n)){Vi(
i,e,a);break}i.put(e,o),a===e.complete&&(e.digest=o.digest??""),s=R(s,y(a,a))}}for(let r of s)i.emit({kind:"loaded",timeline:e.
id,from:r.first,to:r.last})}async function ns(i,e,t,n){let s=await i.get(e,p(t)-1),r=await i.get(e,p(t)+1);return s&&(n=
s.digest),(!n||await Ye(n,t))&&(!r||Ye(t.digest??"",r))}function Ae(i,{cluster_id:e="",epoch:t=0}={}){let n=`${e}/${t}`;
if(n!==i.account.history){if(i.account.history){i.emit({kind:"history_changed"});for(let s of i.timelines.keys()){let r=i.
change(s);r.doubt=O.Restored,pe(i,r)}Ii(i)}i.account.history=n,i.batch.puts.set(Pe,JSON.stringify(i.account))}}var ss={quiet:100,age:1e3},rs={quiet:500,age:5e3},os=256,as=64,cs=1e3,ds=["SYNC_PRIORITY_LOW","SYNC_PRIORITY_NORMAL","SY\
NC_PRIORITY_HIGH"];function Ht(i){return i.wanted.length>0&&(i.wanted=i.intervals.reduce(V,i.wanted)),i.wanted}function ls(i){
let e=Ht(i),t=i.complete+1;for(let[n,{derived:s}]of[...i.parked].sort(([r],[o])=>r-o))s||(e=R(e,y(t,n-1)),t=n+1);return R(
e,y(t,i.announced)).slice(0,as)}function us(i){let{quiet:e,age:t}=i.priority===M.OnScreen?ss:rs;return i.wanted.length>0?
U:Math.min(i.lastPush+e,i.holeSince+t)}function Ji(i,e){let t=e.reduce((r,o)=>Math.min(r,us(o)),1/0);if(i.now<t)return i.
wakeAt(t);let n=e.slice(0,os),s=n.map(r=>{let o=ls(r);return r.revised=void 0,{timeline:r.id,after_seq_id:String(o[0].first-
1),priority:ds[r.priority],only:o.map(a=>({first:String(a.first),last:String(a.last)}))}});i.stats.pulls++,E(i,"pull",{sync:{
reader:i.config.user,limit:cs,have:s}},({sync:r,problem:o})=>{if(r)return ms(i,n,r);let a=i.change(o?.metadata?.timeline);
if(!a)return N(i,o);a.refused=ue(i,a,o)})}async function ms(i,e,t){Ae(i,t.history);let n=new Map(t.timelines?.map(s=>[s.
timeline?.timeline,s]));for(let s of e){let r=n.get(s.id),o=i.change(s.id).floor;if(L(s))continue;await z(i,s,Math.max(g(
r?.timeline?.first_seq_id),g(r?.cursor?.floor_seq_id)));let a=r?.messages??[];await zi(i,s,a,r?.previous_digest);for(let c of a)
await ot(i,s,{message:c});a.length===0&&s.floor===o&&!(r??t).has_more&&P(s)}}async function Qi(i,e){let t=[{seq_id:String(e.complete+1),digest:await Me(e.id)}],n=e.intervals[0]?.first??1/0;for(let o=0;p(
t[0])>n;o=Math.max(1,2*o)){let a=await i.get(e,Math.max(e.complete-o,n));a&&t.unshift({seq_id:a.seq_id,digest:a.digest})}
let{announced:s,complete:r}=e;E(i,"verify",{verify:{timeline:e.id,points:t}},async o=>{if(i.change(e.id).complete===r){if(o.
problem?.title==="TIMELINE_NOT_FOUND")await hs(i,e,s);else if(o.problem?.title==="MESSAGE_NOT_FOUND")await z(i,e,e.complete+
2);else if(o.verify)await fs(i,e,o.verify,s);else return void(e.refused=ue(i,e,o.problem));e.doubt=O.NoDoubt,await _e(i,
e)}})}async function fs(i,e,t,n){if(e.fromNow)return;let s=g(t.timeline?.first_seq_id),r=g(t.timeline?.last_seq_id),o=g(
t.equal_to_seq_id),a=g(t.differs_at_seq_id);if(a>0&&a<=e.complete||r<e.complete){let c=q(e.intervals,e.complete),h=Math.
min(Math.max(o,c?c.first-1:e.complete),r);i.stats.differences++,i.emit({kind:"diverged",timeline:e.id,from:e.complete,to:h});
let b=await Zi(i,e,Math.max(o+1,s));await en(i,e,o,h),Rt(i,e,o,b)}e.complete>0&&!q(e.intervals,e.complete)&&(e.digest=""),
e.doubt===O.Restored&&(pe(i,e),await Xi(i,e,e.complete),e.read=Math.min(e.read,e.complete),e.readAcked=e.delivered=0,e.floor=
Math.min(e.floor,Math.max(1,s)),Yi(i,e)),e.announced===n&&(pe(i,e),e.announced=e.complete),e.announced=Math.max(e.announced,
r),await z(i,e,s)}function Yi(i,e){e.counted=e.complete,e.uncounted=!0,e.stale=e.id!==i.inbox,e.subscribed=e.unackable=!1}
async function hs(i,e,t){e.complete>0&&i.emit({kind:"deleted",timeline:e.id,from:e.complete});let n=e.announced,s=e.doubt===
O.Restored?await Zi(i,e,1):[];await en(i,e,0,0),Rt(i,e,0,s,"TIMELINE_NOT_FOUND"),e.floor=1,e.stale=e.listed=!1,n!==t&&(e.
announced=n)}async function Xi(i,e,t){if(e.id!==i.inbox)for(let n of await i.read(e,y(1))){if(n.source||p(n.revision)<=t)
continue;let s=y(p(n),p(n));i.drop(e,s),e.wanted=R(e.wanted,s)}}async function Zi(i,e,t){return(await i.read(e,y(t))).filter(
n=>!n.source&&!n.revises&&!n.revision&&n.sender===i.reader)}async function en(i,e,t,n){i.drop(e,y(t+1)),await Xi(i,e,t),
pe(i,e),e.complete=e.announced=n,e.digest=n===0?await Me(e.id):(await i.get(e,n))?.digest??"";for(let s of["read","readA\
cked","delivered","consumed"])e[s]=Math.min(e[s],n);e.floor=Math.min(e.floor,n+1),e.wanted=V(e.wanted,y(n+1)),Yi(i,e)}var ps=200,gs=256,vs=256;function ys(i){let e=new Map;for(let t of[...i.pending].sort((n,s)=>s.priority-n.priority||Q(n.
id,s.id))){let n=!1,s=(o,a)=>{!a||t.refused||(n=!0,e.has(o)||e.set(o,[]),e.get(o).push(t))},r=t.doubt===O.NoDoubt;s("ver\
ify",!r),s("subscribe",r&&t.priority>M.Background&&!t.subscribed&&!t.unfollowable),s("unsubscribe",t.priority===M.Background&&
t.subscribed),s("count",r&&t.stale&&(t.readAcked>=t.read||t.unackable)),s("pull",!L(t)&&(t.announced>t.complete||Ht(t).length>
0)),s("ack stored",!L(t)&&!t.unackable&&t.complete>t.delivered),s("ack read",r&&!t.unackable&&t.read>t.readAcked),n||i.pending.
delete(t)}return e}async function nn(i){let e=i.link;if(i.now<e.pausedUntil)return i.wakeAt(e.pausedUntil);if(!e.greeted){
e.busy.has("count")||Ft(i,[i.timelines.get(i.inbox)]);return}let t=ys(i),n=(s,r)=>t.has(s)&&!e.busy.has(s)&&r(i,t.get(s));
n("subscribe",bs),n("unsubscribe",ws),n("count",Ft),await n("verify",(s,[r])=>Qi(s,r)),n("pull",Ji),Ni(i),n("ack read",(s,r)=>tn(
s,"ack read",r)),n("ack stored",(s,r)=>ks(s)&&tn(s,"ack stored",r)),e.live&&!e.busy.has("count")&&(!e.listed||e.pageToken)&&
$i(i)}function bs(i,e){let t=e.slice(0,vs),n=t.map(s=>(s.subscribed=!0,{timeline:s.id,after_seq_id:String(s.complete),newest:s.
fromNow,digest:s.complete?s.digest:""}));E(i,"subscribe",{subscribe:{timelines:n}},s=>{if(!s.done){N(i,s.problem);for(let r of t)
i.change(r.id).subscribed=!1}})}function ws(i,[e]){e.subscribed=!1,E(i,"unsubscribe",{unsubscribe:e.id},()=>{})}function ks(i){
let e=i.link;return e.ackAt??=i.now+ps,i.now<e.ackAt?(i.wakeAt(e.ackAt),!1):(e.ackAt=void 0,!0)}function tn(i,e,t){let n=e===
"ack stored",s=t.slice(0,gs).map(r=>({timeline:r.id,...n?{delivered_seq_id:String(r.complete)}:{read_seq_id:String(r.read)}}));
E(i,e,{ack:{reader:n?i.reader:i.config.user,partial_success:!0,items:s}},r=>{if(!r.ack)return N(i,r.problem);for(let o of r.
ack.failed??[]){let a=i.change(o.timeline);a&&(a.unackable=!0,o.error?.reason!=="PERMISSION_DENIED"&&P(a))}for(let o of s){
let a=i.change(o.timeline);a.unackable||(a.delivered=Math.max(a.delivered,Math.min(g(o.delivered_seq_id),a.complete)),a.
readAcked=Math.max(a.readAcked,Math.min(g(o.read_seq_id),a.read)))}})}function F(i,e,t){if(!i)throw new x("INVALID_ARGUMENT",`${e} ${t}`)}function Ut(i,e,t){F(typeof e=="string"&&!/\p{Cs}/u.
test(e),i,"must be valid Unicode"),F(oe(e).length<=t,i,`must have at most ${t} bytes`)}function Ie(i,e,t){F(/^\P{Cc}+$/u.
test(e),i,"must not be empty, or contain control characters"),Ut(i,e,t)}var Bt=i=>Ie("timeline",i,320);function J(i,e){F(
Number.isSafeInteger(e)&&e>=0,i,"must be a whole number, and not negative")}function sn({user:i,device:e}){Ie("user",i,255),
F(!/#|^_|^role:/.test(i),"user",'must not contain "#", or begin with "_" or "role:"'),Ie("device",e,64),Ie("user#device",
`${i}#${e}`,255)}function rn({kind:i,id:e,timeline:t,target:n=0,type:s,payload:r,attributes:o,clientTime:a}){Bt(t),Ie("m\
essage_id",e,255),Ut("type",s??"",255),F(Se(r??"")<=262144,"payload","must have at most 256 KiB");let c=Object.entries(o??
{}).flat();for(let k of[...c,c.join("")])Ut("attributes",k,4096);F(o?.[""]===void 0,"attributes","must not have an empty\
 key"),F(!a||/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/.test(a)&&!isNaN(Date.parse(a)),"client_time",
"must be in RFC 3339"),J("target",n);let b=i==="append"?n===0:(i==="edit"||i==="recall")&&n>0;F(b,"kind","must be append\
 without a target, or edit or recall with one")}var on=X(""),Gt=Object.keys(on),at=class i{failed;#e;constructor(e){this.#e=e}static async open(e,t){sn(t);let n=await Mi(
e,`${t.user}#${t.device}`,t.migrations??[]),s=new et(t,e,n);for(let r of await de(e,"t","u")){if(Gt.some(o=>typeof r[o]!=
typeof on[o]))throw le("a timeline lacks a field");s.timelines.set(r.id,tt(r,r))}s.outbox=await de(e,"o","p");for(let r of s.
outbox){if(!s.timelines.has(r.timeline))throw le("an operation lacks its timeline");r.state==="sending"&&Object.assign(r,
{state:"unknown",maybe:!0})}return new i(s)}get inbox(){return this.#e.inbox}stats(){return{...this.#e.stats}}timeline(e){
return this.#e.timelines.get(e)?.saved}timelines(){return Array.from(this.#e.timelines.values(),t=>t.saved).sort((t,n)=>n.
activityMillis-t.activityMillis||Q(t.id,n.id))}outbox(){return this.#e.outbox.map(e=>({...e}))}messages(e,t=y(1)){let n=this.#e.
timelines.get(e);return this.#n(async()=>n?this.#e.read(n,t):[])}async window(e,t,n){let s=this.#e.timelines.get(e)??tt(
X(e),X(e));t=Math.min(t||s.complete,s.complete);let r=y(Math.max(s.floor,t+1-Math.max(0,n)),t),o=Math.max(q(s.intervals,
t)?.first??t+1,r.first),a={timeline:s.saved,messages:(await this.messages(e,y(o,t))).filter(c=>!c.revises),pending:this.
outbox().filter(c=>c.timeline===e),loading:!Oe(s.intervals,r),older:r.first>s.floor};return Oe(s.intervals.reduce(R,s.wanted),
r)?[a]:[a,r]}tick(e){return this.#t(e,()=>{})}connected(e){return this.#t(e,async t=>{Nt(t),t.link=new it,t.timelines.has(
t.inbox)||Object.assign(await t.create(t.inbox,0),{priority:M.Followed,fromNow:!0});for(let n of t.timelines.values())n.
subscribed=n.refused=n.unfollowable=n.unackable=!1,n.revised=void 0,t.pending.add(n)})}disconnected(e){return this.#t(e,
Nt)}receive(e,...t){return this.#t(e,async n=>{if(n.link)for(let s of t){let r=g(s.id),o=n.link.waiting.get(r);n.link.waiting.
delete(r),await(r===0?Ki(n,s):o?.(s))}})}async follow(e,t,n){Bt(t);let s=Object.values(M).includes(n)&&t!==this.inbox;return F(
s,"priority","must be 0 to 2, and not be given for the inbox"),this.#t(e,async r=>{let o=r.change(t)??await r.create(t,0);
o.stale||=n===M.OnScreen&&o.priority!==n,o.priority=n,o.refused=o.unfollowable=!1})}async load(e,t,{first:n,last:s}){return J(
"first",n),J("last",s),this.#i(e,t,r=>{r.wanted=R(r.wanted,y(Math.max(n,r.floor),Math.min(s,r.complete)))})}async markRead(e,t,n){
return J("seq",n),this.#i(e,t,s=>{Math.min(n,s.complete)<=s.read||(s.read=Math.min(n,s.complete),s.uncounted=!0)})}markConsumed(e,t,n,s){
return this.#i(e,t,r=>{r.consumed===n&&(r.consumed=Math.min(s,r.complete))})}async submit(e,t){if(rn(t),fe(this.#e,t.timeline,
t.id))throw new x("MESSAGE_ID_CONFLICT",`the outbox has ${JSON.stringify(t.id)} already`);return this.#t(e,async n=>{n.timelines.
has(t.timeline)||await n.create(t.timeline,0),It(n,t)})}retry(e,t,n){return this.#t(e,s=>{let r=fe(s,t,n);r?.reason&&ee(
s,Object.assign(r,{reason:"",attempts:0,sinceMillis:e}))})}discard(e,t,n){return this.#t(e,s=>{let r=fe(s,t,n);r&&r.state!==
"sending"&&Ce(s,r)})}#i(e,t,n){return this.#t(e,s=>{let r=s.change(t);r&&n(r)})}async#n(e){if(this.failed)throw this.failed;
try{return await e()}catch(t){throw this.failed=_(t,"STORE")}}#t(e,t){let n=this.#e;return this.#n(async()=>{n.now=e,n.out=
{frames:[],events:[],changed:[]},n.batch={deletes:[],puts:new Map},await t(n);for(let s of[...n.touched].sort((r,o)=>Q(r.
id,o.id)))await xs(n,s);Ri(n),n.link&&await nn(n);for(let[s,r]of n.written)for(let[o,a]of r)n.batch.puts.set(Y(s,o),JSON.
stringify(a));return n.touched.clear(),n.written.clear(),n.batch.puts.size+n.batch.deletes.length>0&&await n.store.commit(
n.batch),n.out})}};async function xs(i,e){await Ui(i,e);let t=e.saved?.unread??0;e.unread!==t&&i.emit({kind:"unread",timeline:e.
id,from:t,to:e.unread}),e.announced<=e.complete?e.holeSince=U:e.holeSince===U&&(e.holeSince=e.lastPush=i.now),Gt.some(n=>e[n]!==
e.saved?.[n])&&(e.saved=Object.fromEntries(Gt.map(n=>[n,e[n]])),i.batch.puts.set(Si(e.id),JSON.stringify(e.saved))),i.out.
changed.push(e.id),i.pending.add(e)}var Ss=256,Ts=256,ge=class i{constructor(e,t){this.options=e;this.#e=t,this.#i=new st(e,{connected:n=>this.#d((s,r)=>(this.#a=
n,s.connected(r))),frame:n=>this.#y(n),disconnected:()=>{this.#c=void 0,this.#d((n,s)=>n.disconnected(s))},statusChanged:()=>this.#w(
n=>n.of==="status")}),this.#d((n,s)=>n.tick(s))}options;#e;#i;#n=new Set;#t=new Map;#s=new Set;#r=Promise.resolve();#o;#a;#c;#f;#l=0;#u=0;static async open(e){
let t=await at.open(e.store,e).catch(n=>Promise.reject(_(n,"STORE")));return new i(e,t)}get clockOffset(){return this.#i.
status.clockOffset}#g={submit:e=>this.#m((t,n)=>t.submit(n,e)),retry:(e,t)=>this.#m((n,s)=>n.retry(s,e,t)),discard:(e,t)=>this.#m(
(n,s)=>n.discard(s,e,t)),follow:(e,t)=>this.#m((n,s)=>n.follow(s,e,t)),load:(e,t)=>this.#m((n,s)=>n.load(s,e,t)),markRead:(e,t)=>this.#m(
(n,s)=>n.markRead(s,e,t)),watch:async(e,t)=>this.#i.watch({presence:e,receipts:t}),call:e=>this.#i.call(e),setOnline:async e=>this.#i.
setOnline(e),stats:async()=>this.#e.stats(),messages:(e,t)=>this.#v(async()=>(await this.#e.messages(e,t)).filter(n=>!n.
revises)),logout:()=>this.close().then(()=>Ze(this.options.store))};run(e,...t){return this.#g[e](...t)}observe(e,t){let n={
query:e,observer:t,due:!1};return this.#n.add(n),this.#b(n),()=>{this.#n.delete(n)}}consume(e,t){this.#t.set(e,t),this.#v(
async()=>this.#e.timelines().forEach(n=>this.#T(n.id))).catch(qe)}close(){return this.#v(async()=>this.#h(ae())).catch(qe)}#h(e){
this.#o??=e,clearTimeout(this.#f),this.#i.fail(e)}#p(){return this.#u=Math.max(this.#u,this.#l-Date.now()),this.#l=Date.
now()+this.#u}#v(e){let t=this.#r.then(()=>this.#o?Promise.reject(this.#o):e());return this.#r=t.catch(()=>this.#e.failed&&
this.#h(this.#e.failed)),t}#m(e){return this.#v(async()=>this.#x(await e(this.#e,this.#p())))}#d(e){this.#m(e).catch(qe)}#y(e){
if(this.#c&&this.#c.length<Ss)return void this.#c.push(e);let t=this.#c=[e];this.#d((n,s)=>(this.#c===t&&(this.#c=void 0),
n.receive(s,...t)))}#x({frames:e,events:t,changed:n,wake:s}){if(clearTimeout(this.#f),s!==void 0){let a=Math.min(Math.max(
0,s-this.#p()),2147483647);this.#f=setTimeout(()=>this.#d((c,h)=>c.tick(h)),a)}for(let a of e)this.#a.send(a);let r=new Set(
t.flatMap(a=>"operation"in a?[a.timeline]:[]));this.#w(a=>a.of==="window"?n.includes(a.timeline)||r.has(a.timeline):a.of===
"outbox"?r.size>0:a.of==="timelines"&&n.length>0);let{onEvent:o}=this.options;if(o)for(let a of t)queueMicrotask(()=>o(a));
for(let a of n)this.#T(a)}#w(e){for(let t of this.#n)e(t.query)&&this.#b(t)}#b(e){if(e.due)return;e.due=!0;let t=n=>queueMicrotask(
()=>this.#n.has(e)&&e.observer(n()));if(e.query.of==="status")return t(()=>(e.due=!1,this.#i.status));this.#v(async()=>{
e.due=!1;let n=this.#n.has(e)&&await this.#S(e.query);t(()=>n)}).catch(qe)}async#S(e){let t=this.#e;if(e.of==="outbox")return t.
outbox();if(e.of!=="window")return t.timelines().filter(r=>r.id!==t.inbox);let[n,s]=await t.window(e.timeline,e.last,e.count);
return s&&this.#x(await t.load(this.#p(),e.timeline,s)),n}#T(e){for(let[t,n]of this.#t){let s=this.#e.timeline(e);!e.startsWith(
t)||s.consumed>=s.complete||this.#s.has(e)||(this.#s.add(e),this.#k(e,n).catch(qe))}}async#k(e,t){let[n,s,r]=await this.#v(
async()=>{let o=this.#e.timeline(e),a=Math.min(Math.max(o.consumed,o.floor-1)+Ts,o.complete);return[o.consumed,a,await this.#e.
messages(e,y(o.consumed+1,a))]});for(let o of r)for(;!this.#o&&!await Ms(t,o);)await new Promise(a=>setTimeout(a,De));await this.#m(
(o,a)=>(this.#s.delete(e),o.markConsumed(a,e,n,s)))}};function qe(){}async function Ms(i,e){try{return await i(e),!0}catch{
return!1}}var ct=class i{inbox;settings;#e;constructor(e,t){this.inbox="inbox/"+e,this.settings="settings/"+e,this.#e=t}static async open(e){
return new i(e.user,await ge.open(e))}send(e,t){return this.submit({...t,kind:"append",timeline:e})}edit(e,t,n){return this.
submit({...n,kind:"edit",timeline:e,target:t})}recall(e,t){return this.submit({kind:"recall",timeline:e,target:t})}set(e,t){
return this.send(this.settings,{type:e,payload:t})}async submit(e){let t=e.id||crypto.randomUUID(),n=e.kind==="append"?new Date(
Date.now()+this.#e.clockOffset).toISOString():"",s=xe(e.payload??"");return await this.#e.run("submit",{...e,id:t,payload:s,
clientTime:e.clientTime||n}),t}retry(e,t){return this.#e.run("retry",e,t)}discard(e,t){return this.#e.run("discard",e,t)}follow(e,t){
return this.#e.run("follow",e,t)}load(e,t){return this.#e.run("load",e,t)}markRead(e,t){return this.#e.run("markRead",e,
t)}watch(e,t){return this.#e.run("watch",e,t)}call(e){return this.#e.run("call",e)}setOnline(e){return this.#e.run("setO\
nline",e)}stats(){return this.#e.run("stats")}messages(e,t){return this.#e.run("messages",e,t)}status(e){return this.#e.
observe({of:"status"},e)}outbox(e){return this.#e.observe({of:"outbox"},e)}timelines(e){return this.#e.observe({of:"time\
lines"},e)}window(e,t,n,s){return J("last",t),J("count",n),this.#e.observe({of:"window",timeline:e,last:t,count:n},s)}consume(e,t){
this.#e.consume(e,t)}close(){return this.#e.close()}logout(){return this.#e.run("logout")}};var $t="records";async function Kt(i){let e=await new Promise((s,r)=>{let o=indexedDB.open(i,1);o.onupgradeneeded=()=>o.
result.createObjectStore($t),o.onsuccess=()=>s(o.result),o.onerror=()=>r(o.error?.name==="VersionError"?Xe():_(o.error,"\
STORE"))}),t;e.onversionchange=({newVersion:s})=>{s!==null&&(t=Xe()),e.close()};let n=(s,r)=>new Promise((o,a)=>{let c=e.
transaction($t,s,{durability:"strict"});c.onabort=()=>a(c.error??"the transaction was aborted");try{let h=r(c.objectStore(
$t));c.oncomplete=()=>o(h)}catch(h){a(h),c.abort()}}).catch(o=>Promise.reject(t??_(o,"STORE")));return{async scan(s,r){if(r<
s)return[];let o=IDBKeyRange.bound(s,r),[a,c]=await n("readonly",b=>[b.getAllKeys(o),b.getAll(o)]),h=c.result;return a.result.
map((b,k)=>[b,h[k]])},commit:s=>n("readwrite",r=>{for(let[o,a]of s.deletes)o<=a&&r.delete(IDBKeyRange.bound(o,a));for(let[
o,a]of s.puts)r.put(a,o)}),close:()=>e.close()}}async function Vt(i){let e=new Wt(i);return await e.run("stats"),new ct(i.user,e)}var Wt=class{constructor(e){this.options=
e;this.#i=e.name??`tidemark/${e.user}#${e.device}`,this.#n=new BroadcastChannel(this.#i);let{signal:t}=this.#t,n=new Promise(
s=>t.addEventListener("abort",s));this.#s=navigator.locks.request(`${this.#i}/${this.#e}`,()=>(this.#n.onmessage=({data:s})=>this.#y(
s),this.#d({is:"who",from:this.#e}),navigator.locks.request(this.#i,{signal:t},()=>this.#T(n)))).catch(s=>this.#b(_(s,"S\
TORE"))),this.observe({of:"status"},s=>this.#g=s)}options;#e=crypto.randomUUID();#i;#n;#t=new AbortController;#s;#r=new Map;#o=new Map;#a=new Map;#c=[];#f=0;#l;#u;#g={
phase:"connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#h;#p=!1;get clockOffset(){return this.#g.clockOffset}run(e,...t){
return e==="logout"&&this.#t.signal.aborted?this.#v():(e==="watch"&&(this.#h=t),e==="setOnline"&&(this.#p=!t[0]),new Promise(
(n,s)=>{this.#t.signal.throwIfAborted(),this.#m({request:{command:e,args:structuredClone(t)},resolve:n,reject:s})}))}observe(e,t){
let n=this.#m({request:{query:e},resolve:t});return this.#t.signal.aborted&&this.#S(n),()=>{this.#r.delete(n),this.#l&&this.#d(
{is:"unsubscribe",from:this.#e,to:this.#l,id:n})}}consume(e,t){this.#o.set(e,t),this.#u?.consume(e,t)}async close(){this.#l&&
await this.run("markRead","",0).catch(()=>{}),this.#b(ae()),await this.#s}async#v(){await this.#s,await navigator.locks.
request(this.#i,{ifAvailable:!0},async e=>{if(!e)throw ae();let t=await(this.options.store??Kt)(this.#i);await Ze(t).finally(
()=>t.close?.())})}#m(e){let t=++this.#f;return this.#r.set(t,e),this.#l&&this.#d({is:"request",from:this.#e,to:this.#l,
id:t,request:e.request}),t}#d(e){this.#t.signal.aborted||(e.to!==this.#e&&this.#n.postMessage(e),queueMicrotask(()=>this.#y(
e)))}#y(e){if(!(this.#t.signal.aborted||e.to&&e.to!==this.#e))switch(e.is){case"who":return this.#u&&this.#d({is:"holder",
from:this.#e,to:e.from});case"holder":return this.#x(e.from);case"request":return this.#O(e.from,e.id,e.request);case"un\
subscribe":return this.#a.get(e.from)?.observations.get(e.id)?.(),void this.#a.get(e.from)?.observations.delete(e.id);case"\
result":return this.#w(e.id,e.result,e.error);case"online":return void(this.#p=!e.online);case"event":return this.options.
onEvent?.(e.event);case"failed":return this.#b(new x(e.error.reason,e.error.message))}}#x(e){if(e===this.#l)return;let t=!!this.#l;
this.#l=e;for(let[n,s]of this.#r)s.repeated=t,this.#d({is:"request",from:this.#e,to:e,id:n,request:s.request});this.#p&&
this.#m({request:{command:"setOnline",args:[!1]},resolve(){}}),this.#h&&this.#m({request:{command:"watch",args:this.#h},
resolve(){}})}#w(e,t,n){let s=this.#r.get(e);s&&"command"in s.request&&this.#r.delete(e),!n||s?.repeated&&n.reason==="ME\
SSAGE_ID_CONFLICT"?s?.resolve(t):s?.reject?.(new x(n.reason,n.message))}#b(e){if(!this.#t.signal.aborted){this.#t.abort(
e),this.#n.close();for(let t of this.#r.keys())this.#S(t)}}#S(e){let{request:t,reject:n}=this.#r.get(e),s=this.#t.signal.
reason,r={...this.#g,phase:"failed",error:dt(s)};"query"in t&&t.query.of==="status"&&queueMicrotask(()=>this.#w(e,r)),n?.(
s)}async#T(e){let t=this.#e,n;try{n=await(this.options.store??Kt)(this.#i);let s=o=>this.#d({is:"event",from:t,event:o}),
r=this.#u=await ge.open({...this.options,store:n,onEvent:s});r.observe({of:"status"},({phase:o,error:a})=>{o==="failed"&&
a.reason!=="CLOSED"&&this.#k(a)}),this.#o.forEach((o,a)=>r.consume(a,o)),this.#d({is:"holder",from:t})}catch(s){this.#k(
dt(s))}await e,await this.#u?.close(),n?.close?.(),await Promise.all(this.#c.map(s=>navigator.locks.request(`${this.#i}/${s}`,
()=>{})))}#k(e){this.#t.signal.aborted||(this.#c=[...this.#a.keys()].filter(t=>t!==this.#e),this.#d({is:"failed",from:this.#e,
error:e}))}#O(e,t,n){let s=this.#u,r=this.#P(e),o=this.#e,a=k=>this.#d({is:"result",from:o,to:e,id:t,result:k});if("quer\
y"in n)return void r.observations.set(t,s.observe(n.query,a));let{command:c,args:h}=n;c==="watch"&&(r.watch=h),c==="setO\
nline"&&this.#d({is:"online",from:o,online:!!h[0]}),(c==="watch"?this.#M():s.run(c,...h)).then(a,k=>this.#d({is:"result",
from:o,to:e,id:t,error:dt(k)})).then(()=>c==="logout"&&this.#k(dt(ae())))}#P(e){let t=this.#a.get(e);if(t)return t;let n={
observations:new Map,watch:[[],[]]};this.#a.set(e,n);let s=()=>(this.#a.delete(e),n.observations.forEach(r=>r()),this.#M());
return navigator.locks.request(`${this.#i}/${e}`,{signal:this.#t.signal},s).catch(()=>{}),n}#M(){let e=t=>[...new Set([...this.#a.
values()].flatMap(n=>n.watch[t]))];return this.#u.run("watch",e(0),e(1))}};function dt(i){let{reason:e,message:t}=_(i,"S\
TORE");return{reason:e,message:t}}function Jt(i,e){let t=e.filter(n=>n.unread>0);return{unread:t.reduce((n,s)=>zt(i,s,!0)?n+s.unread:n,0),dot:t.some(n=>zt(
i,n,!1))}}function zt(i,e,t){return t&&i.muted?!1:!!(i.timelines?.includes(e.id)||i.match?.(e)||i.children?.some(n=>zt(n,
e,t)))}function Qt(i,e=WebSocket){let t=Di(i);return n=>{let s=new e(t().replace(/^http/,"ws")+"/v1/connect","tidemark.v1.json"),
r=[];return s.addEventListener("open",()=>{r?.forEach(o=>s.send(o)),r=void 0}),s.addEventListener("message",({data:o})=>{
try{n.frame(JSON.parse(String(o)))}catch(a){n.closed(a)}}),s.addEventListener("error",()=>n.closed(I("the WebSocket has \
failed"))),s.addEventListener("close",()=>n.closed(I("the WebSocket was closed"))),{send:o=>r?r.push(JSON.stringify(o)):
s.send(JSON.stringify(o)),close:()=>s.close()}}}var an=2e3,lt=class{constructor(e,t,n){this.user=e;this.device=t;this.changed=n}user;device;changed;online=new Map;typing=new Map;#e=new Map;#i="";#n="";#t=-1/0;async watch(e,t){
let n=JSON.stringify([e,t]);n!==this.#n&&(this.#n=n,t!==this.#i&&(this.#i=t,this.#e.clear(),this.typing.clear()),await this.
device.watch(e,t?[t]:[]),await this.readCursors())}async readCursors(){if(!this.#i)return;let e={list_cursors:{timeline:this.#i,
page_size:1e3}};(await this.device.call(e).catch(()=>{}))?.list_cursors?.cursors?.forEach(n=>this.#s(n)),this.changed()}take({
presence:e,receipt:t,signal:n}){if(e&&this.online.set(e.user,!!e.devices),t&&this.#s(t),n?.type==="typing"&&n.timelines?.
includes(this.#i)&&n.sender!==this.user){let s=A(n.sender);clearTimeout(this.typing.get(s)),this.typing.set(s,setTimeout(
()=>this.stopTyping(s),2*an))}this.changed()}stopTyping(e){clearTimeout(this.typing.get(e)),this.typing.delete(e)&&this.
changed()}signalTyping(){if(performance.now()-this.#t<an)return;this.#t=performance.now();let e={timelines:[this.#i],sender:this.
user,type:"typing"};this.device.call({signal:e}).catch(()=>{})}reached(e,t,n){return e.filter(s=>(this.#e.get(s)?.[t]??0)>=
n)}#s(e){if(e.timeline!==this.#i)return;let t=A(e.reader),{delivered:n=0,read:s=0}=this.#e.get(t)??{};this.#e.set(t,{delivered:Math.
max(n,Number(e.delivered_seq_id??0)),read:Math.max(s,t===e.reader?Number(e.read_seq_id??0):0)})}};var mt=50,Yt=class{constructor(e,t){this.account=e;this.timeline=t;this.#i=e.device.window(this.id,1,1,({messages:[n]})=>{
if(n?.type!=="about")return;let{title:s,members:r}=JSON.parse(j(n));[this.members,this.isGroup]=[r,!!s],this.title=s||this.
others.join(", "),e.changed()}),this.show(mt)}account;timeline;window;title="";members=[];isGroup=!1;count=0;#e;#i;get id(){
return this.timeline.id}get others(){return this.members.filter(e=>e!==this.account.user)}show(e){e<=this.count||(this.count=
e,this.#e?.(),this.#e=this.account.device.window(this.id,0,e,t=>{this.window={...t,messages:t.messages.filter(n=>n.type!==
"about")},this.account.changed()}))}close(){this.#i(),this.#e?.()}},ut=class{constructor(e,t,n){this.user=e;this.device=
t;this.changed=n;this.live=new lt(e,t,n),t.status(s=>{this.status=s,s.phase==="online"?this.live.readCursors():this.live.
online.clear(),n()}),t.outbox(s=>{this.outbox=s,n()}),t.timelines(s=>this.#n(s.filter(r=>r.id.startsWith("conv/")))),t.follow(
t.settings,M.Followed),t.window(t.settings,0,1e3,({messages:s,pending:r})=>{this.#i=new Map([...s,...r].map(o=>[o.type,j(
o)])),n()})}user;device;changed;live;status;outbox=[];openId="";#e=new Map;#i=new Map;get conversations(){return[...this.#e.
values()].filter(e=>e.title)}get current(){return this.conversations.find(e=>e.id===this.openId)}open(e){this.openId&&this.
openId!==e&&this.device.follow(this.openId,M.Background),e&&this.device.follow(e,M.OnScreen),this.openId=e,this.changed()}watch(){
let e=new Set(this.conversations.flatMap(t=>t.others));this.live.watch([...e].sort().slice(0,1024),this.openId)}isMuted(e){
return this.#i.get("mute/"+e)==="true"}toggleMute(e){return this.device.set("mute/"+e,String(!this.isMuted(e)))}take(e){
e.kind==="news"&&this.live.take(e.frame),e.kind==="arrived"&&e.timeline===this.openId&&this.live.stopTyping(A(e.new.sender))}#n(e){
let t=this.#e;this.#e=new Map;for(let n of e){let s=t.get(n.id)??new Yt(this,n);s.timeline=n,this.#e.set(n.id,s),t.delete(
n.id)}t.forEach(n=>n.close()),this.changed()}};function cn(i,e){let t=document.body.appendChild(We(i));return ze(u(t,"form"),n=>e(n).then(()=>t.close())),u(t,".dismiss").
onclick=()=>t.close(),t.onclose=()=>t.remove(),t.showModal(),t}var dn=i=>i.split(/[\s,]+/).filter(Boolean);function ln(i,e){
cn("create",t=>mi(t("title"),[i,...dn(t("members"))]).then(e))}function un({id:i,members:e,account:t}){let n=cn("members",
s=>fi(i,dn(s("members"))));u(n,".people").append(...e.map(s=>{let r=t.live.online.get(s);return m("li",{class:W({online:r})},
s,s===t.user&&" (you)",r&&" (online)")}))}var fn="chat.devices",mn=["laptop","phone","tablet"],hn=()=>{},ve=()=>JSON.parse(localStorage.getItem(fn)??"[]");function pn(i){
addEventListener("storage",hn=i),i()}function Xt(i){localStorage.setItem(fn,JSON.stringify(i)),hn()}function gn(i){let e=ve();
Xt([...e,{user:i,device:`${mn[e.length%mn.length]}-${crypto.randomUUID().slice(0,8)}`}])}var vn=i=>Xt(ve().filter(e=>e.device!==
i)),yn=(i,e)=>Xt(ve().map(t=>t.device===i?{...t,cut:e}:t)),Zt=i=>ve().some(e=>e.device===i&&e.cut);var bn={recalled:!0,text:"Message recalled",replyTo:0};function ei(i){return{id:i.message_id,seq:p(i),sender:A(i.sender),
text:j(i),time:new Date(i.client_time??i.server_time),replyTo:Number(i.attributes?.reply_to)||0,edited:!!i.revision,...i.
revision?.redacted&&bn}}function ft(i,e){let t=i?.messages.map(ei)??[];for(let n of i?.pending??[]){if(n.kind==="append"){
let[o,a]=[new Date(n.clientTime),Number(n.attributes.reply_to)||0];t.push({id:n.id,seq:0,sender:e,text:j(n),time:o,replyTo:a,
pending:n});continue}let s=n.kind==="recall"?bn:{text:j(n),edited:!0},r=t.find(o=>o.seq===n.target);r&&Object.assign(r,{
pending:n},!n.reason&&s)}return t}var ti=i=>new Intl.DateTimeFormat(void 0,i).format,wn=i=>i.toDateString()===new Date().
toDateString(),Os=ti({dateStyle:"long"}),Ps=ti({dateStyle:"medium"}),ii=ti({timeStyle:"short"}),ni=i=>wn(i)?"Today":Os(i),
kn=i=>wn(i)?ii(i):Ps(i);var si={All:()=>!0,Groups:i=>i.isGroup,People:i=>!i.isGroup},ri=50,ht=class{constructor(e,t,n){this.root=e;this.account=
t;this.#e=u(e,".search"),this.#e.oninput=t.changed,Ve(e,({folder:s,conversation:r,seq:o})=>{r&&n(r,Number(o??0)),this.#i=
s??this.#i,t.changed()})}root;account;#e;#i="All";#n=0;focus(e){(this.root.querySelector(`[data-conversation="${CSS.escape(
e)}"]`)??this.#e).focus()}async render(){let e=++this.#n;ke(u(this.root,".folders"),Object.keys(si).map(o=>this.#s(o)));
let t=this.#e.value.trim(),n=this.account.conversations.filter(si[this.#i]),s=t?await this.#a(n,t):n.map(o=>this.#r(o));
if(e!==this.#n)return;ke(u(this.root,".list"),s.slice(0,t?ri:void 0));let r=`${s.length} found on this device${s.length>
ri?`, ${ri} shown`:""}`;C(u(this.root,".note"),t?r:s.length?"":"No conversations yet")}#t(e){let t=e.map(n=>({timelines:[
n.id],muted:this.account.isMuted(n.id)}));return Es(Jt({children:t},e.map(n=>n.timeline)))}#s(e){let t={"data-folder":e,
"aria-pressed":String(e===this.#i)};return m("button",t,e,this.#t(this.account.conversations.filter(si[e])))}#r(e){let t=ft(
e.window,this.account.user).at(-1),n=t?.sender===this.account.user?"You: ":e.isGroup?`${t?.sender}: `:"",s=e.id===this.account.
openId&&"true";return m("li",{"data-key":e.id},m("button",{class:"row","data-conversation":e.id,"aria-current":s},...this.#o(
e,t),m("span",{class:"preview"},t?n+t.text:"No messages yet"),this.#t([e])))}#o(e,t){let n=!e.isGroup&&this.account.live.
online.get(e.title),s=m("span",{class:W({avatar:!0,group:e.isGroup,online:n}),"aria-hidden":"true"},[...e.title][0].toUpperCase());
return[Je(e.title,s),m("strong",{},e.title),n&&m("span",{class:"unseen"},"online"),t&&m("time",{},kn(t.time))]}async#a(e,t){
let n=new RegExp(t.replace(/[\\^$.*+?()[\]{}|]/g,"\\$&"),"iu");return(await Promise.all(e.map(async r=>(await this.account.
device.messages(r.id)).filter(a=>a.type==="text").map(ei).filter(a=>!a.recalled&&n.test(a.text)).map(a=>({c:r,line:a}))))).
flat().sort((r,o)=>+o.line.time-+r.line.time).map(({c:r,line:o})=>m("li",{"data-key":`${r.id} ${o.seq}`},m("button",{class:"\
row found","data-conversation":r.id,"data-seq":o.seq},...this.#o(r,o),m("span",{class:"preview"},`${o.sender}: `,...Ds(o.
text,n)))))}};function Es({unread:i,dot:e}){return e&&m("span",{class:W({badge:!0,dot:!i})},i>0&&String(i),m("span",{class:"\
unseen"},i?" unread":"unread, muted"))}function Ds(i,e){let{index:n,0:s}=e.exec(i),r=n+s.length;return[n>30&&"\u2026",i.
slice(Math.max(0,n-30),n),m("mark",{},s),i.slice(r,r+30),i.length>r+30&&"\u2026"]}var pt=class{constructor(e,t){this.account=t;let n=u(e,".composer");this.#e=u(n,"textarea"),this.#i=u(e,".context"),u(this.#i,
"button").onclick=()=>this.#r(),n.onsubmit=s=>{s.preventDefault(),this.#o()},this.#e.oninput=()=>{this.#n.set(t.openId,{
...this.#t,text:this.#e.value}),t.live.signalTyping()},this.#e.onkeydown=s=>{s.key==="Escape"&&this.#r(),!(s.key!=="Ente\
r"||s.shiftKey||s.isComposing)&&(s.preventDefault(),n.requestSubmit())}}account;#e;#i;#n=new Map;get#t(){return this.#n.
get(this.account.openId)??{text:""}}reply(e){this.#s({text:this.#t.about?.edit?"":this.#t.text,about:{line:e,edit:!1}})}edit(e){
this.#s({text:e.text,about:{line:e,edit:!0}})}focus(){this.#e.focus()}render(){let{text:e,about:t}=this.#t;this.#e.value!==
e&&(this.#e.value=e),this.#i.hidden=!t,u(this.#i,"p").textContent=t?`${t.edit?"Editing":"Replying to "+t.line.sender}: ${t.
line.text}`:""}#s(e){this.#n.set(this.account.openId,e),this.render(),this.focus()}#r(){this.#s({text:this.#t.about?.edit?
"":this.#t.text})}async#o(){let{device:e,openId:t}=this.account,n=this.#t,{about:s}=n,r=n.text.trim();if(!r)return;let o=s?.
edit?s.line.replyTo:s?.line.seq,a={type:"text",payload:r,attributes:o?{reply_to:String(o)}:void 0};this.#s({text:""});try{
await(s?.edit?e.edit(t,s.line.seq,a):e.send(t,a))}catch{this.#n.set(t,n),this.render()}}};var Cs={queued:"Waiting to be sent",sending:"Sending\u2026",sent:"Sent",unknown:"May have arrived; it will not arrive tw\
ice",rejected:"Not sent"};function xn(i,e,t){let n=s=>s.sender===i.account.user;return e.flatMap((s,r)=>{let[o,a]=[e[r-1],
e[r+1]],c=ni(s.time),h=!o||ni(o.time)!==c,b=h||o.sender!==s.sender,{pending:k,recalled:ye}=s,te=n(s),ie=!a||!n(a)||!a.seq,
bt=k?.state==="queued"||k?.state==="unknown",wt=W({message:!0,own:te,first:b,recalled:ye,waiting:bt,failed:k?.reason}),Re=m(
"strong",{class:W({sender:!0,unseen:te||!b||!i.isGroup})},s.sender);return[h&&m("li",{class:"day"},c),m("li",{class:wt,"\
data-key":s.id,"data-seq":s.seq,tabindex:-1},m("div",{class:"bubble"},Je(s.sender,Re),s.replyTo>0&&As(e.find(be=>be.seq===
s.replyTo)),m("span",{class:"text"},s.text),m("time",{},s.edited&&!ye&&"edited \xB7 ",ii(s.time)),s.seq>0&&!ye&&_s(s,te,
s.id===t)),k?Is(k):te&&ie&&qs(i,s.seq))]})}function As(i){return m("span",{class:"quote"},m("span",{class:"unseen"},"In \
reply to "),i?`${i.sender}: ${i.text}`:"an earlier message")}function _s(i,e,t){let n=s=>m("button",{"data-do":s,"data-i\
d":i.id,tabindex:!t&&-1},s);return m("div",{class:"actions"},n("Reply"),e&&n("Edit"),e&&n("Recall"))}function Is({id:i,state:e,
reason:t}){let n=s=>!!t&&m("button",{"data-do":s,"data-id":i},s);return m("p",{class:"state"},Cs[e],t&&` (${t})`,n("Retr\
y"),n("Discard"))}function qs(i,e){let t=i.account.live.reached(i.others,"read",e),n=i.account.live.reached(i.others,"de\
livered",e);if(!i.isGroup||!t.length)return m("p",{class:"state"},t.length?"Read":n.length?"Delivered":"Sent");let s=m("\
summary",{},`Read by ${t.length} of ${i.others.length}`);return m("details",{class:"receipt"},s,t.join(", "))}var Rs=40,gt=class{constructor(e,t){this.root=e;this.account=t;this.#e=new pt(e,t),this.#i=u(e,".scroll"),this.#n=u(e,".\
messages"),u(e,".mute").onclick=()=>t.toggleMute(t.openId),u(e,".older").onclick=()=>t.current?.show(t.current.count+mt),
u(e,".composer").addEventListener("submit",()=>this.#i.scrollTop=0),Ve(this.#n,n=>this.#f(n.do,n.id)),this.#i.onscroll=()=>this.#a(),
this.#i.onkeydown=n=>this.#c(n),this.#i.addEventListener("focusin",t.changed),this.#i.addEventListener("focusout",t.changed)}root;account;#e;#i;#n;#t=[];#s;open(e,t){
this.account.open(e);let n=this.account.current;t&&n?.show(n.timeline.complete-t+mt/2),this.#s=t,this.#i.scrollTop=0,this.#e.
render()}render(e){let{account:t,root:n}=this;C(u(n,"h3"),e.title),C(u(n,".presence"),Ns(e)),u(n,".mute").ariaPressed=String(
t.isMuted(e.id)),u(n,".members").hidden=!e.isGroup,u(n,".older").hidden=!e.window?.older;let s=[...t.live.typing.keys()],
r=s.length?`${s.join(", ")} ${s.length>1?"are":"is"} typing\u2026`:"";C(u(n,".typing"),r),this.#t=ft(e.window,t.user),ke(
this.#n,xn(e,this.#t,this.#r()?.dataset.key)),this.#e.render(),this.#o(),this.#a()}#r(){return this.#n.querySelector(".m\
essage:focus-within")}#o(){if(this.#s===void 0)return;let e=matchMedia("(pointer: coarse)").matches?this.#i:this.#e,t=this.#s?
this.#n.querySelector(`[data-seq="${this.#s}"]`):e;t?.focus(),t&&(this.#s=void 0)}#a(){let e=this.account.current?.window?.
timeline;e&&e.read<e.complete&&!document.hidden&&this.#i.scrollTop>-Rs&&this.account.device.markRead(e.id,e.complete)}#c(e){
let t={ArrowUp:-1,ArrowDown:1}[e.key];if(!t)return;e.preventDefault();let n=[...this.#n.querySelectorAll(".message")],s=this.#r();
(s?n[n.indexOf(s)+t]:n.at(-1))?.focus()}#f(e,t){let{device:n,openId:s}=this.account,r=this.#t.find(o=>o.id===t);switch(this.#e.
focus(),e){case"Reply":return this.#e.reply(r);case"Edit":return this.#e.edit(r);case"Recall":return n.recall(s,r.seq);case"\
Retry":return n.retry(s,t);case"Discard":return n.discard(s,t)}}};function Ns({account:i,others:e,members:t,isGroup:n}){
let s=e.some(o=>i.live.online.has(o)),r=e.filter(o=>i.live.online.get(o)).length;return n?`${t.length} members${s?`, ${r+
1} online`:""}`:s?r?"online":"offline":""}var Ls={connecting:"Connecting",online:"Online",offline:"Offline",stopped:"Stopped",failed:"Failed"},vt=class{constructor(e,t){
this.seat=e;let n=`${e.user}\u2019s ${e.device.split("-")[0]}`;this.element.ariaLabel=this.#t("h2").textContent=n;let s=this.#t(
".network");s.onchange=()=>yn(e.device,!s.checked),this.#t(".sign-out").onclick=()=>this.#a(),this.#s(Qt(t)).catch(r=>C(
this.#t(".trouble"),r.message))}seat;element=We("device");#e;#i=!1;#n=0;followSwitch(){let e=Zt(this.seat.device);this.#t(
".network").checked=!e,!(!this.#e||e===this.#i)&&(this.#i=e,C(this.#t(".trouble"),""),this.#e.account.device.setOnline(!e))}changed=()=>{
this.#n||=requestAnimationFrame(()=>{this.#n=0,this.#o()})};close(){this.element.remove(),sessionStorage.removeItem(this.
seat.device),this.#e?.account.device.close()}#t(e){return u(this.element,e)}async#s(e){let{user:t,device:n}=this.seat,s=await Vt(
{user:t,device:n,appVersion:"chat",dial:c=>Zt(n)?{send(){},close(){}}:e(c),onEvent:c=>this.#r(c)}),r=new ut(t,s,this.changed),
o=new gt(this.#t(".thread"),r),a=new ht(this.#t(".side"),r,(c,h)=>o.open(c,h));this.#e={account:r,sidebar:a,thread:o},this.#t(
".new").onclick=()=>ln(t,c=>o.open(c,0)),this.#t(".members").onclick=()=>un(r.current),this.#t(".back").onclick=()=>{let c=r.
openId;r.open(""),this.#o(),a.focus(c)},r.open(sessionStorage.getItem(n)??""),this.followSwitch()}#r(e){let t=this.#e?.account;
if(t?.take(e),e.kind==="history_changed"&&C(this.#t(".trouble"),"The cluster was restored or replaced. This device now f\
ollows its history."),e.kind!=="arrived"||e.timeline!==t?.openId||e.new.type!=="text")return;let[n,s]=[this.#t(".announc\
er"),A(e.new.sender)];s!==t.user&&n.append(m("span",{},`${s}: ${j(e.new)} `)),n.childElementCount>10&&n.firstElementChild.
remove()}#o(){if(!this.#e||!this.element.isConnected)return;let{account:e,sidebar:t,thread:n}=this.#e,{status:s,outbox:r,
current:o}=e,a=s?.phase??"connecting";this.element.dataset.phase=a;let c=a!=="online"&&r.length?` \xB7 ${r.length} to se\
nd`:"",h=a==="online"&&!s?.clusterAvailable;if(C(this.#t(".phase"),h?"Waiting for the cluster":Ls[a]+c),(a==="failed"||a===
"stopped")&&C(this.#t(".trouble"),s?.error?.message??""),a!=="failed"){for(let b of[".new",".members"])this.#t(b).disabled=
this.#i;this.element.classList.toggle("open",!!o),sessionStorage.setItem(this.seat.device,e.openId),e.watch(),t.render(),
o&&n.render(o)}}async#a(){let e=this.#e?.account,t=e?.outbox.length;if(t&&!confirm(`Sign out, and lose what this device \
has not sent (${t})?`))return;let{user:n,device:s}=this.seat;await e?.device.logout().catch(()=>{}),indexedDB.deleteDatabase(
`tidemark/${n}#${s}`),vn(s)}};var Fs=await li(),B=new Map,D=u(document,"#sign-in"),oi=u(document,"#add");function yt(i){D.hidden=!i&&B.size>0,oi.hidden=
!D.hidden,u(D,"#three").hidden=B.size>0,u(D,"#cancel").hidden=B.size===0,D.hidden||u(D,"input").focus()}async function Sn(...i){
for(let e of i)await ui(e);i.forEach(gn),D.reset(),yt(!1)}oi.onclick=()=>yt(!0);u(D,"#cancel").onclick=()=>{yt(!1),oi.focus()};
u(D,"#three").onclick=()=>Pt(D,()=>Sn("histo","ronin","sydney"));ze(D,async i=>{await Sn(i("user")),u(D.previousElementSibling,
".network").focus()});pn(()=>{let i=ve();for(let[e,t]of B)i.some(n=>n.device===e)||(t.close(),B.delete(e));for(let e of i){
if(!B.has(e.device)){let t=new vt(e,Fs);B.set(e.device,t),D.before(t.element)}B.get(e.device).followSwitch()}yt(!1)});document.
addEventListener("visibilitychange",()=>B.forEach(i=>i.changed()));
/*! The bundle includes morphdom: Copyright (c) Patrick Steele-Idem, MIT license. */
